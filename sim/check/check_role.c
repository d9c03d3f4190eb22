/* Who may have the manifest changed: roles-hold. A leader acts on a forwarded command in the very call in which the
 * request arrived, so what it proposes there is what the sender wants. */
#include "protocol/manifest/command.h"
#include "sim/check/check_internal.h"

/* State for a life of a pod. */
struct role {
    char sender
        [64]; /* of the request that is being handled, when its role gives it no right; else "" */
    char name[32]; /* that role */
};

static bool may_write(struct rp_view role)
{
    return rp_view_equal(role, rp_view_text("writer")) ||
           rp_view_equal(role, rp_view_text("compactor")) ||
           rp_view_equal(role, rp_view_text("standalone"));
}

/* A barrier changes nothing, so all may ask for one. */
static bool is_barrier(struct check_pod *pod, struct rp_view command)
{
    uint8_t type = 0;
    struct rp_arena arena;
    rp_arena_init(&arena, pod->checks->alloc);
    bool is_known = rp_command_peek_type(command, &arena, &type) == 0;
    rp_arena_clear(&arena);
    return is_known && type == RP_CMD_BARRIER;
}

void check_role_proposes(struct check_pod *pod, struct rp_view command)
{
    const struct role *role = pod->life_state[CHECK_ROLE];
    if (role->sender[0] != '\0' && !is_barrier(pod, command)) {
        check_violate(pod, SIM_PROP_ROLES_HOLD, "forwarded",
                      "%s has the manifest changed, though its role \"%s\" gives no right to that",
                      role->sender, role->name);
    }
}

void check_role_call_ends(struct check_pod *pod)
{
    struct role *role = pod->life_state[CHECK_ROLE];
    role->sender[0] = '\0';
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_manifest *manifest =
        rp_view_equal(seen->code, rp_view_text("forward")) ? check_manifest_of(pod) : NULL;
    if (manifest == NULL) {
        return;
    }
    struct role *role = pod->life_state[CHECK_ROLE];
    const struct rp_node_record *record = rp_manifest_node(manifest, seen->peer_id);
    check_reached(pod, SIM_PROP_ROLES_HOLD);
    role->sender[0] = '\0';
    if (record != NULL && !may_write(record->role)) {
        snprintf(role->sender, sizeof role->sender, "%.*s", CHECK_TEXT(seen->peer_id));
        snprintf(role->name, sizeof role->name, "%.*s", CHECK_TEXT(record->role));
    }
}

const struct checker checker_role = {
    .life_bytes = sizeof(struct role),
    .on =
        {
            [RP_SEE_REQUEST_ACCEPTED] = on_accepted,
        },
};
