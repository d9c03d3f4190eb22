#include "protocol/uv/ports/tls.h"

#include <limits.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/uv/ports/log.h"

#define HOST_RULES (X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS | X509_CHECK_FLAG_NEVER_CHECK_SUBJECT)

struct real_tls_context {
    const struct rp_alloc *alloc;
    SSL_CTX *server, *client; /* owned */
};

struct real_tls {
    const struct rp_alloc *alloc;
    SSL *ssl; /* owned; owns the two BIOs below */
    BIO *received, *output;
    char reason[128];
};

/* ---- Certificates and rules ------------------------------------------------------------------- */

/* Without this callback, OpenSSL would prompt on the terminal. */
static int no_passphrase(char *text, int size, int is_writing, void *context)
{
    (void)is_writing;
    (void)context;
    memset(text, 0, (size_t)size);
    return 0;
}

/* Returns the text of the first error in OpenSSL's queue, which is the cause of the later ones. */
static const char *first_openssl_error_text(void)
{
    unsigned long code = ERR_peek_error();
    const char *reason =
        ERR_SYSTEM_ERROR(code) ? strerror(ERR_GET_REASON(code)) : ERR_reason_error_string(code);
    return reason == NULL ? "unknown reason" : reason;
}

static int report_tls_file_error(const char *what, const char *file, char note_out[160])
{
    (void)snprintf(note_out, 160, "%s %s: %s", what, file, first_openssl_error_text());
    ERR_clear_error();
    return RP_ERR_INVALID;
}

static int load_own_certificate(SSL_CTX *ssl, const struct real_tls_files *files,
                                char note_out[160])
{
    SSL_CTX_set_default_passwd_cb(ssl, no_passphrase);
    if (SSL_CTX_use_certificate_chain_file(ssl, files->cert_file) != 1) {
        return report_tls_file_error("tls_cert_file", files->cert_file, note_out);
    }
    if (SSL_CTX_use_PrivateKey_file(ssl, files->key_file, SSL_FILETYPE_PEM) != 1) {
        return report_tls_file_error("tls_key_file", files->key_file, note_out);
    }
    /* OpenSSL has compared key and certificate only if they are of the same type. */
    if (SSL_CTX_check_private_key(ssl) != 1) {
        ERR_clear_error();
        (void)snprintf(note_out, 160, "tls_key_file %.100s: the key does not match the certificate",
                       files->key_file);
        return RP_ERR_INVALID;
    }
    return 0;
}

static int load_certificates(SSL_CTX *ssl, const struct real_tls_files *files, char note_out[160])
{
    if (files->cert_file != NULL && load_own_certificate(ssl, files, note_out) != 0) {
        return RP_ERR_INVALID;
    }
    if (files->ca_file[0] == 0) {
        return SSL_CTX_set_default_verify_paths(ssl) == 1
                   ? 0
                   : report_tls_file_error("the system's certificates", "", note_out);
    }
    /* As in Arc, each certificate of the file is a trust anchor, even if it is not self-signed. */
    (void)X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(ssl), X509_V_FLAG_PARTIAL_CHAIN);
    return SSL_CTX_load_verify_file(ssl, files->ca_file) == 1
               ? 0
               : report_tls_file_error("tls_ca_file", files->ca_file, note_out);
}

/* Creates a context without session tickets: a peer that closes with a ticket unread would reset the connection. */
static SSL_CTX *new_ssl_context(const SSL_METHOD *method, int verify_mode)
{
    SSL_CTX *ssl = SSL_CTX_new(method);
    if (ssl != NULL) {
        (void)SSL_CTX_set_min_proto_version(ssl, TLS1_2_VERSION);
        (void)SSL_CTX_set_options(ssl, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
        (void)SSL_CTX_set_num_tickets(ssl, 0);
        (void)SSL_CTX_set_session_cache_mode(ssl, SSL_SESS_CACHE_OFF);
        (void)SSL_CTX_set_mode(ssl, SSL_MODE_RELEASE_BUFFERS);
        SSL_CTX_set_verify(ssl, verify_mode, NULL);
    }
    return ssl;
}

int real_tls_context_new(const struct rp_alloc *alloc, const struct real_tls_files *files,
                         struct real_tls_context **context_out, char note_out[160])
{
    struct real_tls_context *context = rp_allocate_zeroed(alloc, sizeof *context);
    if (context == NULL) {
        return RP_ERR_NOMEM;
    }
    bool is_mutual = files->ca_file[0] != 0;
    context->alloc = alloc;
    context->server = new_ssl_context(TLS_server_method(),
                                      is_mutual ? SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT
                                                : SSL_VERIFY_NONE);
    context->client = new_ssl_context(TLS_client_method(), SSL_VERIFY_PEER);
    int error = context->server == NULL || context->client == NULL ? RP_ERR_NOMEM : 0;
    error = error != 0 ? error : load_certificates(context->server, files, note_out);
    error = error != 0 ? error : load_certificates(context->client, files, note_out);
    if (error != 0) {
        real_tls_context_free(context);
        return error;
    }
    *context_out = context;
    return 0;
}

int real_tls_context_reload(struct real_tls_context *context, const struct real_tls_files *files,
                            char note_out[160])
{
    struct real_tls_context *other = NULL;
    int error = real_tls_context_new(context->alloc, files, &other, note_out);
    if (error == 0) {
        const struct real_tls_context former = *context;
        *context = *other;
        *other = former;
        real_tls_context_free(other);
    }
    return error;
}

static void warn_of_invalid_cert_dates(const char *key, const char *file,
                                       const struct rp_log_port *log)
{
    BIO *pem = BIO_new_file(file, "r");
    for (X509 *cert;
         pem != NULL && (cert = PEM_read_bio_X509_AUX(pem, NULL, no_passphrase, NULL)) != NULL;
         X509_free(cert)) {
        char subject[200], date[32];
        struct tm limit;
        bool is_expired = X509_cmp_current_time(X509_get0_notAfter(cert)) < 0;
        if ((is_expired || X509_cmp_current_time(X509_get0_notBefore(cert)) > 0) &&
            ASN1_TIME_to_tm(is_expired ? X509_get0_notAfter(cert) : X509_get0_notBefore(cert),
                            &limit) == 1) {
            (void)strftime(date, sizeof date, "%Y-%m-%dT%H:%M:%SZ", &limit);
            real_log_printf(log, RP_LOG_WARN, "%s %s: the certificate %s %s %s", key, file,
                            X509_NAME_oneline(X509_get_subject_name(cert), subject, sizeof subject),
                            is_expired ? "expired on" : "is not yet valid; it starts on", date);
        }
    }
    BIO_free(pem);
    ERR_clear_error();
}

void real_tls_check_cert_dates(const struct real_tls_files *files, const struct rp_log_port *log)
{
    warn_of_invalid_cert_dates("tls_cert_file", files->cert_file, log);
    warn_of_invalid_cert_dates("tls_ca_file", files->ca_file, log);
}

bool real_tls_context_is_for(const struct real_tls_context *context, const char *host)
{
    X509 *cert = SSL_CTX_get0_certificate(context->server);
    return cert != NULL && (X509_check_ip_asc(cert, host, 0) == 1 ||
                            X509_check_host(cert, host, 0, HOST_RULES, NULL) == 1);
}

void real_tls_context_free(struct real_tls_context *context)
{
    if (context != NULL) {
        SSL_CTX_free(context->server);
        SSL_CTX_free(context->client);
        rp_release(context->alloc, context);
    }
}

/* ---- Sessions --------------------------------------------------------------------------------- */

/* Certificates omit the final dot of a fully qualified name. An IP address is matched as such, and is not sent as
 * SNI. */
static bool set_expected_peer_host(SSL *ssl, const char *host)
{
    char name[256];
    size_t length = strlen(host);
    length -= length > 1 && host[length - 1] == '.';
    if (length >= sizeof name) {
        return false;
    }
    memcpy(name, host, length);
    name[length] = 0;
    X509_VERIFY_PARAM *rules = SSL_get0_param(ssl);
    X509_VERIFY_PARAM_set_hostflags(rules, HOST_RULES);
    if (X509_VERIFY_PARAM_set1_ip_asc(rules, name) == 1) {
        return true;
    }
    ERR_clear_error();
    return X509_VERIFY_PARAM_set1_host(rules, name, 0) == 1 &&
           SSL_set_tlsext_host_name(ssl, name) == 1;
}

int real_tls_new(const struct real_tls_context *context, const char *host,
                 struct real_tls **tls_out)
{
    struct real_tls *tls = rp_allocate_zeroed(context->alloc, sizeof *tls);
    if (tls == NULL) {
        return RP_ERR_NOMEM;
    }
    tls->alloc = context->alloc;
    tls->ssl = SSL_new(host == NULL ? context->server : context->client);
    tls->received = BIO_new(BIO_s_mem());
    tls->output = BIO_new(BIO_s_mem());
    if (tls->ssl == NULL || tls->received == NULL || tls->output == NULL) {
        BIO_free(tls->received);
        BIO_free(tls->output);
        SSL_free(tls->ssl);
        rp_release(tls->alloc, tls);
        return RP_ERR_NOMEM;
    }
    SSL_set_bio(tls->ssl, tls->received, tls->output);
    if (host == NULL) {
        SSL_set_accept_state(tls->ssl);
    } else {
        SSL_set_connect_state(tls->ssl);
    }
    if (host != NULL && !set_expected_peer_host(tls->ssl, host)) {
        real_tls_free(tls);
        return RP_ERR_NOMEM;
    }
    *tls_out = tls;
    return 0;
}

void real_tls_free(struct real_tls *tls)
{
    if (tls != NULL) {
        SSL_free(tls->ssl);
        rp_release(tls->alloc, tls);
    }
}

size_t real_tls_client_hello(const struct rp_alloc *alloc, uint8_t *bytes, size_t max_bytes)
{
    const struct real_tls_context context = {alloc, NULL,
                                             new_ssl_context(TLS_client_method(), SSL_VERIFY_PEER)};
    struct real_tls *tls = NULL;
    size_t length_bytes = 0;
    bool is_done = false;
    /* This context never checks a certificate. With an IP address as the host, the ClientHello has no SNI. */
    if (context.client != NULL && real_tls_new(&context, "127.0.0.1", &tls) == 0 &&
        real_tls_handshake(tls, &is_done) == 0 && real_tls_output_bytes(tls) <= max_bytes) {
        length_bytes = real_tls_output_bytes(tls);
        real_tls_read_output(tls, bytes, length_bytes);
    }
    real_tls_free(tls);
    SSL_CTX_free(context.client);
    return length_bytes;
}

int real_tls_feed_received(struct real_tls *tls, struct rp_view received)
{
    RP_ASSERT(received.length_bytes <= INT_MAX);
    int length = (int)received.length_bytes;
    return length == 0 || BIO_write(tls->received, received.bytes, length) == length ? 0
                                                                                     : RP_ERR_NOMEM;
}

/* The reason for refusing a certificate is more useful than "certificate verify failed". */
static void save_failure_reason(struct real_tls *tls)
{
    long verdict = SSL_get_verify_result(tls->ssl);
    (void)snprintf(tls->reason, sizeof tls->reason, "%s",
                   verdict != X509_V_OK ? X509_verify_cert_error_string(verdict)
                                        : first_openssl_error_text());
    ERR_clear_error();
}

int real_tls_handshake(struct real_tls *tls, bool *is_done_out)
{
    ERR_clear_error();
    int result = SSL_do_handshake(tls->ssl);
    *is_done_out = result == 1;
    if (result == 1 || SSL_get_error(tls->ssl, result) == SSL_ERROR_WANT_READ) {
        return 0;
    }
    save_failure_reason(tls);
    return RP_ERR_AUTH;
}

const char *real_tls_failure_reason(const struct real_tls *tls)
{
    return tls->reason;
}

int real_tls_read(struct real_tls *tls, uint8_t *bytes, size_t max_bytes, size_t *length_out)
{
    int result = 1;
    *length_out = 0;
    ERR_clear_error();
    while (result == 1 && *length_out < max_bytes) {
        size_t length = 0;
        result = SSL_read_ex(tls->ssl, bytes + *length_out, max_bytes - *length_out, &length);
        *length_out += length;
    }
    int error = result == 1 ? SSL_ERROR_NONE : SSL_get_error(tls->ssl, result);
    if (*length_out > 0 || error == SSL_ERROR_NONE || error == SSL_ERROR_WANT_READ) {
        return 0; /* deliver these bytes first; the next call reports any EOF or error */
    }
    if (error == SSL_ERROR_ZERO_RETURN) {
        return RP_ERR_CLOSED;
    }
    save_failure_reason(tls);
    return RP_ERR_RESET;
}

int real_tls_write(struct real_tls *tls, struct rp_view bytes)
{
    size_t written = 0;
    ERR_clear_error();
    if (bytes.length_bytes == 0 ||
        SSL_write_ex(tls->ssl, bytes.bytes, bytes.length_bytes, &written) == 1) {
        return 0;
    }
    save_failure_reason(tls);
    return RP_ERR_RESET;
}

void real_tls_shutdown(struct real_tls *tls)
{
    (void)SSL_shutdown(tls->ssl); /* a failed connection sends no close notice */
    ERR_clear_error();
}

size_t real_tls_output_bytes(const struct real_tls *tls)
{
    return BIO_ctrl_pending(tls->output);
}

void real_tls_read_output(struct real_tls *tls, uint8_t *bytes, size_t length_bytes)
{
    size_t length = 0;
    RP_ASSERT(BIO_read_ex(tls->output, bytes, length_bytes, &length) == 1 &&
              length == length_bytes);
}
