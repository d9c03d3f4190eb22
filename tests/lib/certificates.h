/* Creates PEM certificates for TLS tests: a private CA, and certificates that it signs. */
#ifndef REPLISIM_TESTS_LIB_CERTIFICATES_H
#define REPLISIM_TESTS_LIB_CERTIFICATES_H

#include <check.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>

struct certificate {
    EVP_PKEY *key;
    X509 *x509;
};

static inline void certificate_write(const struct certificate *certificate, const char *folder,
                                     const char *name)
{
    char path[512];
    (void)snprintf(path, sizeof path, "%s/%s.crt", folder, name);
    FILE *file = fopen(path, "w");
    ck_assert(file != NULL && PEM_write_X509(file, certificate->x509) == 1 && fclose(file) == 0);
    (void)snprintf(path, sizeof path, "%s/%s.key", folder, name);
    file = fopen(path, "w");
    ck_assert(file != NULL &&
              PEM_write_PrivateKey(file, certificate->key, NULL, NULL, 0, NULL, NULL) == 1 &&
              fclose(file) == 0);
}

static inline void certificate_add_extension(X509 *x509, int kind, const char *value)
{
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, NULL, kind, value);
    ck_assert(extension != NULL && X509_add_ext(x509, extension, -1) == 1);
    X509_EXTENSION_free(extension);
}

/* Writes FOLDER/NAME.crt and FOLDER/NAME.key. `alternatives` is a list such as
 * "DNS:localhost,IP:127.0.0.1", or NULL for a CA. If `issuer` is NULL, the certificate is
 * self-signed. */
static inline struct certificate certificate_make(const char *folder, const char *name,
                                                  const char *alternatives,
                                                  const struct certificate *issuer)
{
    struct certificate made = {EVP_EC_gen("P-256"), X509_new()};
    const struct certificate *signer = issuer == NULL ? &made : issuer;
    ck_assert(made.key != NULL && made.x509 != NULL);
    X509_NAME *subject = X509_get_subject_name(made.x509);
    ck_assert(X509_set_version(made.x509, X509_VERSION_3) == 1 &&
              ASN1_INTEGER_set(X509_get_serialNumber(made.x509), issuer == NULL ? 1 : 2) == 1 &&
              X509_gmtime_adj(X509_getm_notBefore(made.x509), -3600) != NULL &&
              X509_gmtime_adj(X509_getm_notAfter(made.x509), 86400) != NULL &&
              X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC, (const uint8_t *)name, -1, -1,
                                         0) == 1 &&
              X509_set_issuer_name(made.x509, X509_get_subject_name(signer->x509)) == 1 &&
              X509_set_pubkey(made.x509, made.key) == 1);
    certificate_add_extension(made.x509, NID_basic_constraints,
                              alternatives == NULL ? "critical,CA:TRUE" : "critical,CA:FALSE");
    if (alternatives != NULL) {
        certificate_add_extension(made.x509, NID_subject_alt_name, alternatives);
    }
    ck_assert_int_gt(X509_sign(made.x509, signer->key, EVP_sha256()), 0);
    certificate_write(&made, folder, name);
    return made;
}

static inline void certificate_clear(struct certificate *certificate)
{
    EVP_PKEY_free(certificate->key);
    X509_free(certificate->x509);
}

#endif
