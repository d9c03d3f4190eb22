#include "sim/ports/consensus/secrets.h"

#include <string.h>
#include <xxhash.h>

/* Returns a digest of the secret, which is never 0. */
static uint64_t secret_digest(struct rp_view secret)
{
    return XXH3_64bits(secret.bytes, secret.length_bytes) | 1;
}

/* Returns the second accepted secret. Reimplements the node's logic, so that the checkers do not share its bugs. */
static struct rp_view second_shared_secret_of(const struct rp_config *config,
                                              enum rp_release release)
{
    const char *text = config->second_shared_secret;
    bool is_blank = text == NULL || text[strspn(text, " \t\r\n\v\f")] == '\0';
    bool has_two = rp_release_traits(release)->secrets_accepted == RP_SECRETS_TWO;
    return rp_view_text(has_two && !is_blank ? text : "");
}

struct sim_secrets sim_secrets_of(const struct rp_config *config, enum rp_release release)
{
    const struct rp_view second = second_shared_secret_of(config, release);
    return (struct sim_secrets){secret_digest(rp_view_text(config->shared_secret)),
                                second.length_bytes == 0 ? 0 : secret_digest(second)};
}

bool sim_secrets_accept(struct sim_secrets receiver, struct sim_secrets signer)
{
    return signer.own != 0 && (signer.own == receiver.own || signer.own == receiver.second);
}

bool sim_secrets_agree(struct sim_secrets left, struct sim_secrets right)
{
    return sim_secrets_accept(left, right) && sim_secrets_accept(right, left);
}
