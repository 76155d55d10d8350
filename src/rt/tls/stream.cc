#include "rt/tls/stream.h"

#include <openssl/x509v3.h>

#include <algorithm>
#include <utility>

#include "base/narrow.h"
#include "rt/scope.h"
#include "rt/tls/fresh_key.h"
#include "rt/tls/limits.h"
#include "rt/tls/session.h"

namespace weir::rt::tls {
namespace {

std::unexpected<Error> closed_error() { return fail(ErrorCode::closed, "connection closed"); }

/// Follows a call to OpenSSL that returned `status` and did not succeed. Returns true if it may be
/// repeated, and false at the end of the stream.
Task<Result<bool>> make_way(Session& session, int status, std::size_t wanted) {
  const int need = SSL_get_error(session.ssl.get(), status);
  if (need == SSL_ERROR_ZERO_RETURN) co_return false;
  if (need != SSL_ERROR_WANT_READ) {
    Error failure = session.failure();
    // The alert tells the peer why, if it still listens.
    std::ignore = co_await session.flush();
    co_return std::unexpected(std::move(failure));
  }
  if (session.output_bytes() > 0) WEIR_CO_TRY(co_await session.flush());
  co_return co_await session.fill(wanted);
}

Task<Result<void>> shake_hands(Session& session) {
  while (!session.closed) {
    ERR_clear_error();
    const int status = SSL_do_handshake(session.ssl.get());
    if (status == 1) co_return co_await session.flush();
    const Result<bool> again = co_await make_way(session, status, 0);
    if (!again) co_return std::unexpected(again.error());
    if (!*again) break;
  }
  co_return closed_error();
}

/// Returns at the deadline, or earlier if `ended` is notified.
Task<void> close_if_late(Session& session, Event& ended, MonoTime deadline) {
  if (co_await ended.wait_until(deadline)) co_return;
  session.closed = true;
  session.inner->close();
}

Task<Result<void>> handshake_of(std::shared_ptr<Session> session, MonoTime deadline) {
  Event ended(session->loop);
  Scope watch(session->loop);
  watch.spawn(close_if_late(*session, ended, deadline));
  Result<void> done = co_await shake_hands(*session);
  ended.notify_all();
  co_await watch.join();
  if (session->closed && session->loop.now() >= deadline)
    co_return fail(ErrorCode::timed_out, "the TLS handshake did not end in time");
  co_return done;
}

Task<Result<std::size_t>> read_from(std::shared_ptr<Session> session, MutableBytes into) {
  SSL* const ssl = session->ssl.get();
  while (!session->closed) {
    ERR_clear_error();
    std::size_t total = 0;
    std::size_t got = 0;
    while (total < into.size() &&
           SSL_read_ex(ssl, into.subspan(total).data(), into.size() - total, &got) == 1)
      total += got;
    // What was read before an error is dropped with the connection.
    const int need = total == into.size() ? SSL_ERROR_NONE : SSL_get_error(ssl, 0);
    if (total > 0 && need != SSL_ERROR_SSL) co_return total;
    const Result<bool> again = co_await make_way(*session, 0, into.size());
    if (!again) co_return std::unexpected(again.error());
    if (!*again) co_return 0;
  }
  co_return closed_error();
}

/// Takes the bytes of the next record off the front of `part` and `rest`. Small parts are gathered,
/// because every record costs as much as some hundred bytes.
Bytes next_record(Bytes& part, std::span<const Bytes>& rest, std::vector<std::byte>& gathered) {
  gathered.clear();
  while (gathered.size() < kRecordBytes && !(part.empty() && rest.empty())) {
    if (part.empty()) {
      part = rest.front();
      rest = rest.subspan(1);
    }
    const Bytes taken = part.first(std::min(part.size(), kRecordBytes - gathered.size()));
    part = part.subspan(taken.size());
    if (gathered.empty() && (taken.size() == kRecordBytes || rest.empty())) return taken;
    gathered.insert(gathered.end(), taken.begin(), taken.end());
  }
  return gathered;
}

Task<Result<void>> write_to(std::shared_ptr<Session> session, std::span<const Bytes> rest) {
  std::size_t left = 0;
  for (const Bytes each : rest) left += each.size();
  Bytes part;
  std::vector<std::byte> gathered;
  while (left > 0 && !session->closed) {
    const std::size_t piece = std::min(left, kPieceBytes);
    session->expect_output(piece + (piece / kRecordBytes + 1) * kRecordOverheadBytes);
    ERR_clear_error();
    for (const std::size_t after = left - piece; left > after;) {
      const Bytes record = next_record(part, rest, gathered);
      std::size_t put = 0;
      if (SSL_write_ex(session->ssl.get(), record.data(), record.size(), &put) != 1)
        co_return std::unexpected(session->failure());
      left -= put;
    }
    WEIR_CO_TRY(co_await session->flush());
  }
  if (session->closed) co_return closed_error();
  co_return Result<void>{};
}

}  // namespace

Stream::Stream(Loop& loop, std::unique_ptr<rt::Stream> inner, const Context& context)
    : session_(std::make_shared<Session>(loop, std::move(inner), context.context_.get())) {
  SSL_set_accept_state(session_->ssl.get());
}

Stream::Stream(Loop& loop, std::unique_ptr<rt::Stream> inner, const Context& context,
               const std::string& host)
    : Stream(loop, std::move(inner), context) {
  SSL* const ssl = session_->ssl.get();
  SSL_set_connect_state(ssl);
  X509_VERIFY_PARAM* const expected = SSL_get0_param(ssl);
  const bool is_address = X509_VERIFY_PARAM_set1_ip_asc(expected, host.c_str()) == 1;
  if (!is_address) SSL_set_tlsext_host_name(ssl, host.c_str());
  if (!context.check_host_name_) {
    X509_VERIFY_PARAM_set1_ip(expected, nullptr, 0);
  } else if (!is_address && (host.empty() || SSL_set1_host(ssl, host.c_str()) != 1)) {
    // No certificate can be checked against such a name.
    close();
  }
}

Task<Result<void>> Stream::handshake(MonoTime deadline) { return handshake_of(session_, deadline); }

std::optional<std::string> Stream::peer_subject() const {
  const X509* certificate = SSL_get0_peer_certificate(session_->ssl.get());
  if (certificate == nullptr) return std::nullopt;
  const Owned<BIO> text(BIO_new(BIO_s_mem()));
  // Java leaves letters beyond ASCII as they are, and ACLs are written for its spelling.
  X509_NAME_print_ex(text.get(), X509_get_subject_name(certificate), 0,
                     XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB);
  char* begin = nullptr;
  const long size = BIO_get_mem_data(text.get(), &begin);
  return size > 0 ? std::string(begin, narrow<std::size_t>(size)) : std::string();
}

std::string Stream::peer_key_fingerprint() const {
  return key_fingerprint_of(SSL_get0_peer_certificate(session_->ssl.get()));
}

std::optional<std::byte> Stream::first_plaintext_byte() const {
  return session_->first_plaintext_byte();
}

Task<Result<std::size_t>> Stream::read_some(MutableBytes into) {
  ENSURE(!into.empty());
  return read_from(session_, into);
}

Task<Result<void>> Stream::write(std::span<const Bytes> parts) { return write_to(session_, parts); }

void Stream::close() {
  session_->closed = true;
  session_->inner->close();
}

Endpoint Stream::peer() const { return session_->inner->peer(); }

}  // namespace weir::rt::tls
