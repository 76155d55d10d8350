// Certificates that a test makes for itself, so that no key is committed and none expires.
#pragma once

#include <openssl/x509v3.h>

#include <string>

#include "rt/tls/context.h"
#include "rt/tls/openssl.h"

namespace weir::rt::tls {

class TestCertificate {
 public:
  /// Without an issuer it is an authority that signs itself. `name` is also its host name.
  explicit TestCertificate(const std::string& name, const TestCertificate* issuer = nullptr,
                           long days = 30)
      : key_(EVP_EC_gen("P-256")), certificate_(X509_new()) {
    X509* made = certificate_.get();
    const TestCertificate& signer = issuer != nullptr ? *issuer : *this;
    X509_set_version(made, X509_VERSION_3);
    X509_gmtime_adj(X509_getm_notBefore(made), -100 * kDay);
    X509_gmtime_adj(X509_getm_notAfter(made), days * kDay);
    X509_set_pubkey(made, key_.get());
    add_name("O", "Müller, Inc");
    add_name("CN", name);
    X509_set_issuer_name(made, X509_get_subject_name(signer.certificate_.get()));
    extend(NID_basic_constraints, issuer != nullptr ? "CA:FALSE" : "CA:TRUE");
    extend(NID_subject_alt_name, "DNS:" + name);
    X509_sign(made, signer.key_.get(), EVP_sha256());
  }

  std::string pem() const {
    return written([&](BIO* out) { PEM_write_bio_X509(out, certificate_.get()); });
  }
  std::string key_pem(std::string password = "") const {
    return written([&](BIO* out) {
      PEM_write_bio_PKCS8PrivateKey(out, key_.get(), password.empty() ? nullptr : EVP_aes_128_cbc(),
                                    password.data(), static_cast<int>(password.size()), nullptr,
                                    nullptr);
    });
  }
  std::string pkcs12(const char* password) const {
    const Owned<PKCS12> file(
        PKCS12_create(password, "test", key_.get(), certificate_.get(), nullptr, 0, 0, 0, 0, 0));
    return written([&](BIO* out) { i2d_PKCS12_bio(out, file.get()); });
  }
  /// Holds the certificate and its key.
  Source identity() const { return {"own.pem", Secret(pem() + key_pem())}; }
  Source trusted() const { return {"ca.pem", Secret(pem())}; }

 private:
  static constexpr long kDay = 86'400;

  template <class Write>
  static std::string written(Write write) {
    const Owned<BIO> out(BIO_new(BIO_s_mem()));
    write(out.get());
    char* begin = nullptr;
    const long size = BIO_get_mem_data(out.get(), &begin);
    return {begin, static_cast<std::size_t>(size)};
  }
  void add_name(const char* field, const std::string& value) {
    const std::vector<unsigned char> bytes(value.begin(), value.end());
    X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate_.get()), field, MBSTRING_UTF8,
                               bytes.data(), static_cast<int>(bytes.size()), -1, 0);
  }
  void extend(int kind, const std::string& value) {
    X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, nullptr, kind, value.c_str());
    X509_add_ext(certificate_.get(), extension, -1);
    X509_EXTENSION_free(extension);
  }

  Owned<EVP_PKEY> key_;
  Owned<X509> certificate_;
};

}  // namespace weir::rt::tls
