/* Decides what a real process learns of its pod's configuration. */
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <stdlib.h>

#include "protocol/base/digits.h"
#include "protocol/config_file.h"
#include "protocol/config_arc.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/cluster/world_state.h"
#include "sim/tools/live/driver/driver_internal.h"

#define CENTURY_DAYS 36600

static json_t *string(const char *text)
{
    return json_string_nocheck(text);
}

/* A scenario must not name files, folders or addresses, so text passes only for the keys that are listed here. */
static bool may_pass(const struct rp_config_key *key)
{
    return key->kind == RP_CONFIG_TEXT
               ? strcmp(key->name, "zone") == 0 || strcmp(key->name, "reconciliation.schedule") == 0
               : !rp_config_is_of_one_node(rp_view_text(key->name));
}

static json_t *changed_keys(const struct sim_pod *pod)
{
    const struct rp_config *config = sim_pod_config(pod);
    json_t *keys = json_object();
    for (size_t index = 0; index < rp_config_key_count(); index += 1) {
        char room[32];
        const struct rp_config_key *key = rp_config_key_at(index);
        const char *value = rp_config_format(config, index, room);
        /* The defaults of these two keys differ between programs. */
        const bool is_switch =
            strcmp(key->name, "enabled") == 0 || strcmp(key->name, "replication_enabled") == 0;
        const bool is_for_arc_only =
            rp_arc_image_value(key->name) != NULL && sim_pod_release(pod) == RP_RELEASE_CURRENT;
        if (may_pass(key) && !is_for_arc_only &&
            (is_switch || strcmp(value, key->default_text) != 0)) {
            (void)json_object_set_new(keys, key->name, string(value));
        }
    }
    return keys;
}

static void protect_secret(struct live_driver *driver, struct rp_config *config, const char *key,
                           const char *secret)
{
    char note[160];
    if (secret[strspn(secret, " \t\r\n\v\f")] != '\0' &&
        strstr(secret, driver->secret_suffix) == NULL) {
        char *text = sim_format("%s%s", secret, driver->secret_suffix);
        sim_must_succeed(rp_config_set_text(config, rp_view_text(key), rp_view_text(text), note));
        free(text);
    }
}

void live_driver_protect_secrets(struct live_driver *driver, struct rp_config *config)
{
    if (driver->secret_suffix[0] == '\0') {
        uint8_t bytes[RP_SHA256_SIZE];
        RP_ASSERT(RAND_bytes(bytes, sizeof bytes) == 1);
        rp_hex_write(bytes, driver->secret_suffix);
    }
    protect_secret(driver, config, "shared_secret", config->shared_secret);
    protect_secret(driver, config, "second_shared_secret", config->second_shared_secret);
}

/* All nodes share one self-signed certificate for the host of `address`. It is valid whatever their clocks say. */
static X509 *new_certificate(EVP_PKEY *key, const char *address)
{
    char host[64];
    (void)snprintf(host, sizeof host, "IP:%.*s", (int)strcspn(address, ":"), address);
    X509 *certificate = sim_must(X509_new());
    X509_NAME *name = X509_get_subject_name(certificate);
    X509_EXTENSION *names = sim_must(X509V3_EXT_conf_nid(NULL, NULL, NID_subject_alt_name, host));
    const bool is_made =
        X509_set_version(certificate, X509_VERSION_3) == 1 &&
        ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) == 1 &&
        X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, (const uint8_t *)"replisim live run",
                                   -1, -1, 0) == 1 &&
        X509_set_issuer_name(certificate, name) == 1 &&
        X509_time_adj_ex(X509_getm_notBefore(certificate), -CENTURY_DAYS, 0, NULL) != NULL &&
        X509_time_adj_ex(X509_getm_notAfter(certificate), CENTURY_DAYS, 0, NULL) != NULL &&
        X509_add_ext(certificate, names, -1) == 1 && X509_set_pubkey(certificate, key) == 1 &&
        X509_sign(certificate, key, EVP_sha256()) > 0;
    X509_EXTENSION_free(names);
    return sim_must(is_made ? certificate : NULL);
}

static bool write_certificate(const char *certificate_path, const char *key_path,
                              const char *address)
{
    EVP_PKEY *key = sim_must(EVP_EC_gen("P-256"));
    X509 *certificate = new_certificate(key, address);
    BIO *certificate_file = BIO_new_file(certificate_path, "w");
    BIO *key_file = BIO_new_file(key_path, "w");
    const bool is_written =
        certificate_file != NULL && key_file != NULL &&
        PEM_write_bio_X509(certificate_file, certificate) == 1 &&
        PEM_write_bio_PrivateKey(key_file, key, NULL, NULL, 0, NULL, NULL) == 1 &&
        BIO_flush(certificate_file) == 1 && BIO_flush(key_file) == 1;
    (void)BIO_free(key_file);
    (void)BIO_free(certificate_file);
    X509_free(certificate);
    EVP_PKEY_free(key);
    return is_written;
}

/* Returns NULL if the files cannot be written. */
static json_t *tls_files(struct live_driver *driver, const char *address)
{
    char *certificate = sim_format("%s/certificate.pem", driver->folder.path);
    char *key = sim_format("%s/key.pem", driver->folder.path);
    driver->has_certificate =
        driver->has_certificate || write_certificate(certificate, key, address);
    json_t *files = !driver->has_certificate
                        ? NULL
                        : json_pack("{s:o,s:o,s:o}", "cert", string(certificate), "key",
                                    string(key), "ca", string(certificate));
    free(key);
    free(certificate);
    return files;
}

json_t *driver_describe_node(struct live_driver *driver, struct sim_pod *pod,
                             const struct live_addresses *addresses, char note_out[160])
{
    const struct rp_config *config = sim_pod_config(pod);
    const bool is_tls = pod->world->spec.cluster.is_tls;
    json_t *tls = is_tls ? tls_files(driver, addresses->advertised_peer) : NULL;
    if (is_tls && tls == NULL) {
        (void)snprintf(note_out, 160, "cannot write a certificate to %s", driver->folder.path);
        return NULL;
    }
    /* With seed addresses, the first node would wait a minute before it formed the cluster. */
    const bool has_seeds = !config->is_cluster_new || sim_pod_release(pod) != RP_RELEASE_CURRENT;
    const struct sim_json_member fields[] = {
        {"id", string(config->node_id)},
        {"role", string(config->role)},
        {"release", string(rp_release_name(sim_pod_release(pod)))},
        {"cluster_name", string(config->cluster_name)},
        {"peer", string(addresses->peer)},
        {"raft", string(addresses->raft)},
        {"control", string(addresses->control)},
        {"advertised_peer", string(addresses->advertised_peer)},
        {"advertised_raft", string(addresses->advertised_raft)},
        {"seeds", string(has_seeds ? addresses->seeds : "")},
        {"bootstrap", json_boolean(config->is_raft_bootstrap)},
        {"secret", string(config->shared_secret)},
        {"second_secret", string(config->second_shared_secret)},
        {"tls", tls},
        {"config", changed_keys(pod)},
        {NULL, NULL},
    };
    return sim_json_set(json_object(), fields);
}
