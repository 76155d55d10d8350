#include "rt/tls/key_store.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/ensure.h"
#include "base/narrow.h"

namespace weir::rt::tls {
namespace {

constexpr std::string_view kBegin = "-----BEGIN ";
constexpr std::string_view kEnd = "-----END ";
constexpr std::string_view kDashes = "-----";
constexpr std::size_t kPemColumns = 64;

std::unexpected<Error> wrong(const Source& source, std::string_view what) {
  return fail(ErrorCode::invalid_argument, source.name + " " + std::string(what));
}

Owned<BIO> reader_of(std::string_view text) {
  Owned<BIO> bio(BIO_new_mem_buf(text.data(), narrow<int>(text.size())));
  ENSURE(bio != nullptr);
  return bio;
}

/// Writes one block as OpenSSL wants it. A body with header lines, as an encrypted key of the old
/// kind has them, cannot be rebuilt and stays as it is.
std::string pem_block(const std::string& label, std::string_view body) {
  std::string text = std::string(kBegin) + label + std::string(kDashes);
  if (body.contains(':')) {
    text.append(body);
  } else {
    std::size_t columns = 0;
    for (std::size_t i = 0; i < body.size(); ++i) {
      const bool escape = body[i] == '\\';
      if (escape) ++i;
      if (escape || body[i] <= ' ') continue;
      if (columns++ % kPemColumns == 0) text.push_back('\n');
      text.push_back(body[i]);
    }
    text.push_back('\n');
  }
  return text.append(kEnd).append(label).append(kDashes).append("\n");
}

/// OpenSSL would ask at the terminal without this.
int give_password(char* into, int room, int, void* source) {
  const std::string& password = static_cast<const Source*>(source)->password.reveal();
  if (std::cmp_greater(password.size(), room)) return -1;
  std::ranges::copy(password, into);
  return narrow<int>(password.size());
}

Result<KeyStore> read_pem(Source source) {
  KeyStore store;
  std::string_view rest = source.bytes.reveal();
  for (std::size_t at = rest.find(kBegin); at != std::string_view::npos; at = rest.find(kBegin)) {
    rest.remove_prefix(at + kBegin.size());
    const std::string label(rest.substr(0, rest.find(kDashes)));
    rest.remove_prefix(std::min(rest.size(), label.size() + kDashes.size()));
    const std::size_t end = rest.find(kEnd);
    if (end == std::string_view::npos) return wrong(source, "is cut off in a PEM block");
    const std::string block = pem_block(label, rest.substr(0, end));
    const Owned<BIO> bio = reader_of(block);
    if (label.ends_with("CERTIFICATE")) {
      store.certificates.emplace_back(
          PEM_read_bio_X509_AUX(bio.get(), nullptr, give_password, &source));
      if (!store.certificates.back())
        return wrong(source, "has a damaged certificate: " + take_error());
    } else if (label.ends_with("PRIVATE KEY") && !store.key) {
      store.key.reset(PEM_read_bio_PrivateKey(bio.get(), nullptr, give_password, &source));
      if (!store.key)
        return wrong(source, block.contains("ENCRYPTED")
                                 ? "has an encrypted key, and its password is missing or wrong"
                                 : "has a damaged key: " + take_error());
    }
  }
  return store;
}

Result<KeyStore> read_pkcs12(const Source& source) {
  const Owned<PKCS12> file(d2i_PKCS12_bio(reader_of(source.bytes.reveal()).get(), nullptr));
  if (!file)
    return wrong(source,
                 "is neither PEM nor PKCS12; `openssl x509 -inform der` turns a certificate in DER "
                 "into PEM");
  EVP_PKEY* key = nullptr;
  X509* own = nullptr;
  STACK_OF(X509)* others = nullptr;
  if (PKCS12_parse(file.get(), source.password.reveal().c_str(), &key, &own, &others) != 1) {
    if (ERR_GET_REASON(ERR_peek_last_error()) == PKCS12_R_MAC_VERIFY_FAILURE)
      return wrong(source, "is a PKCS12 file whose password is missing or wrong");
    return wrong(
        source,
        "is a PKCS12 file that cannot be read (" + take_error() +
            "); if its cipher is old, `openssl pkcs12 -legacy -nodes -in FILE` turns it into PEM");
  }
  KeyStore store;
  store.key.reset(key);
  if (own != nullptr) store.certificates.emplace_back(own);
  while (sk_X509_num(others) > 0) store.certificates.emplace_back(sk_X509_shift(others));
  sk_X509_free(others);
  return store;
}

}  // namespace

Result<KeyStore> read_key_store(const Source& source) {
  const std::string& bytes = source.bytes.reveal();
  if (bytes.starts_with("\xfe\xed\xfe\xed") || bytes.starts_with("\xce\xce\xce\xce"))
    return wrong(source,
                 "is in Java's own format; convert it with `keytool -importkeystore -srckeystore "
                 "FILE.jks -destkeystore FILE.p12 -deststoretype PKCS12`");
  if (bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff"))
    return wrong(source, "is text in UTF-16; save it as ASCII or UTF-8");
  ERR_clear_error();
  Result<KeyStore> store = bytes.contains(kBegin) ? read_pem(source) : read_pkcs12(source);
  ERR_clear_error();
  return store;
}

}  // namespace weir::rt::tls
