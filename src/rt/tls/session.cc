#include "rt/tls/session.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "rt/tls/limits.h"

namespace weir::rt::tls {
namespace {

/// Every TLS connection begins with a record of one of these types.
constexpr std::byte kAlertRecord{21};
constexpr std::byte kHandshakeRecord{22};
/// OpenSSL does not answer plaintext. Java sends a fatal alert, by which Kafka's clients know what
/// is wrong.
constexpr std::string_view kPlaintextAlert{"\x15\x03\x03\x00\x02\x02\x46", 7};

long control(BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1 : 0; }

}  // namespace

Session::Session(Loop& on, std::unique_ptr<rt::Stream> stream, SSL_CTX* context)
    : loop(on), inner(std::move(stream)), ssl(SSL_new(context)), flushed_(on) {
  BIO* bio = BIO_new(method());
  ENSURE(ssl != nullptr);
  ENSURE(bio != nullptr);
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl.get(), bio, bio);
}

const BIO_METHOD* Session::method() {
  static const BIO_METHOD* const kMethod = [] {
    BIO_METHOD* made = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "rt::Stream");
    BIO_meth_set_read_ex(made, take_input);
    BIO_meth_set_write_ex(made, add_output);
    BIO_meth_set_ctrl(made, control);
    return made;
  }();
  return kMethod;
}

int Session::take_input(BIO* bio, char* into, std::size_t room, std::size_t* taken) {
  Bytes& unread = static_cast<Session*>(BIO_get_data(bio))->unread_;
  BIO_clear_retry_flags(bio);
  *taken = std::min(room, unread.size());
  if (*taken == 0) {
    BIO_set_retry_read(bio);
    return 0;
  }
  std::memcpy(into, unread.data(), *taken);
  unread = unread.subspan(*taken);
  return 1;
}

int Session::add_output(BIO* bio, const char* from, std::size_t size, std::size_t* added) {
  std::vector<std::byte>& output = static_cast<Session*>(BIO_get_data(bio))->output_;
  const Bytes bytes = as_bytes({from, size});
  output.insert(output.end(), bytes.begin(), bytes.end());
  *added = size;
  return 1;
}

Task<Result<bool>> Session::fill(std::size_t wanted) {
  ENSURE(unread_.empty());
  const std::size_t room = wanted > kIdleInputBytes * 2 ? kPieceBytes : kIdleInputBytes;
  if (input_.size() != room) input_ = Buffer::make(room);
  const Result<std::size_t> got = co_await inner->read_some(input_.data());
  if (!got) co_return std::unexpected(got.error());
  unread_ = input_.data().first(*got);
  if (!first_byte_ && *got > 0) first_byte_ = unread_.front();
  co_return *got > 0;
}

Task<Result<void>> Session::flush() {
  // Without a deadline: closing the stream ends the other flush.
  while (flushing_) co_await flushed_.wait();
  if (output_.empty()) co_return Result<void>{};
  flushing_ = true;
  const std::vector<std::byte> sending = std::exchange(output_, {});
  const Bytes part = sending;
  Result<void> written = co_await inner->write({&part, 1});
  flushing_ = false;
  flushed_.notify_all();
  co_return written;
}

std::optional<std::byte> Session::first_plaintext_byte() const {
  const bool is_tls = first_byte_ == kHandshakeRecord || first_byte_ == kAlertRecord;
  return is_tls ? std::nullopt : first_byte_;
}

Error Session::failure() {
  std::string reason = take_error();
  if (SSL_is_init_finished(ssl.get()) == 1 && !reason.contains("alert"))
    return {ErrorCode::unavailable, "TLS failed: " + reason};
  if (first_plaintext_byte()) {
    if (SSL_is_server(ssl.get()) != 1)
      return {ErrorCode::configuration,
              "the server answered in plaintext, so this port has no TLS"};
    const Bytes alert = as_bytes(kPlaintextAlert);
    output_.assign(alert.begin(), alert.end());
    return {ErrorCode::configuration,
            "this port needs TLS and the client sent plaintext; set its security.protocol to SSL "
            "or SASL_SSL"};
  }
  if (const long verdict = SSL_get_verify_result(ssl.get()); verdict != X509_V_OK)
    reason = std::string("the peer's certificate is not accepted: ") +
             X509_verify_cert_error_string(verdict);
  return {ErrorCode::configuration, "the TLS handshake failed: " + reason};
}

}  // namespace weir::rt::tls
