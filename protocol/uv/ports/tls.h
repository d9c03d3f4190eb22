/* TLS 1.2 and later by OpenSSL, without a socket: bytes go in and come out.
 *
 * Both sides show the node's certificate. With a CA, root or intermediate, both must show one that it signed. Without, only the dialled
 * side is checked, against the system's roots. In either case the certificate of the dialled side must be for the host
 * that was dialled, by a name or address under "subject alternative names". */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_TLS_H
#define REPLISIM_PROTOCOL_UV_PORTS_TLS_H

#include "protocol/ports.h"

struct real_tls_context; /* a node's certificates and verification settings */
struct real_tls;         /* one connection */

struct real_tls_files {
    /* PEM; the certificate may be followed by its chain. A client that has no certificate gives NULL for both. */
    const char *cert_file, *key_file;
    const char *ca_file; /* PEM; "" selects the system's roots */
};

/* Reads the files. Errors: RP_ERR_NOMEM, RP_ERR_INVALID (`note_out` names the file and the reason). */
RP_MUST_USE int real_tls_context_new(const struct rp_alloc *alloc,
                                     const struct real_tls_files *files,
                                     struct real_tls_context **context_out, char note_out[160]);
/* Reads the files again, for new connections. Errors: as real_tls_context_new; the context is then unchanged. */
RP_MUST_USE int real_tls_context_reload(struct real_tls_context *context,
                                        const struct real_tls_files *files, char note_out[160]);
/* Logs a warning for each certificate in the files that has expired or is not valid yet. */
void real_tls_check_cert_dates(const struct real_tls_files *files, const struct rp_log_port *log);
/* Returns true if the context has a certificate of its own, and that is for `host`. */
bool real_tls_context_is_for(const struct real_tls_context *context, const char *host);
void real_tls_context_free(struct real_tls_context *context); /* open connections stay valid */

/* `host` is the dialled host, or NULL for an inbound connection. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int real_tls_new(const struct real_tls_context *context, const char *host,
                             struct real_tls **tls_out);
void real_tls_free(struct real_tls *tls);

/* Writes the first message of a client, to find out whether a peer speaks TLS. Returns its length, or 0 if it cannot
 * be made or does not fit. */
size_t real_tls_client_hello(const struct rp_alloc *alloc, uint8_t *bytes, size_t max_bytes);

/* Takes bytes that came from the peer. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int real_tls_feed_received(struct real_tls *tls, struct rp_view received);
/* Advances the handshake as far as possible. The dialling side starts it with this call. Errors: RP_ERR_AUTH. */
RP_MUST_USE int real_tls_handshake(struct real_tls *tls, bool *is_done_out);
/* Returns why the last call failed, for the log. The text is valid until the next call. */
const char *real_tls_failure_reason(const struct real_tls *tls);

/* Reads decrypted bytes. A length of 0 means that more input is needed. Errors: RP_ERR_CLOSED (the peer has ended
 * its stream), RP_ERR_RESET. */
RP_MUST_USE int real_tls_read(struct real_tls *tls, uint8_t *bytes, size_t max_bytes,
                              size_t *length_out);
/* Encrypts all the bytes. The handshake must be complete. Errors: RP_ERR_RESET. */
RP_MUST_USE int real_tls_write(struct real_tls *tls, struct rp_view bytes);
void real_tls_shutdown(struct real_tls *tls); /* ends our side of the stream */

/* Returns how many bytes wait to be sent to the peer. Any call may add to them. */
size_t real_tls_output_bytes(const struct real_tls *tls);
void real_tls_read_output(struct real_tls *tls, uint8_t *bytes, size_t length_bytes);

#endif
