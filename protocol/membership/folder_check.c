#include "protocol/membership/folder_check.h"

#include <inttypes.h>
#include <stdio.h>

/* After a peer rejects the data folder, finish this round of seed addresses and try three more, so that one failed
 * connection cannot make another cluster's folder pass the check. */
#define ROUNDS_AFTER_VERDICT 4u
/* A node that may be a duplicate stays out of consensus for this round and the next. */
#define ROUNDS_AFTER_DUPLICATE 2u
/* On a congested link, a peer may receive the last messages of a former process for this long. */
#define LATE_MESSAGES_NS (20 * RP_NS_PER_S)
#define ID_RANDOM_BITS   20u
#define UPGRADED_ID_MAX  (UINT64_MAX >> 8U)
#define NUMBER_DIGITS    16u

#define CHECK_SIDES                                                                                \
    "check which side has the right files, since a node with --bootstrap that has lost its "       \
    "volume forms a new cluster. "

static const struct {
    const char *name, *advice;
} VERDICTS[RP_FOLDER_VERDICT_COUNT] = {
    [RP_FOLDER_ACCEPTED] = {"", ""},
    [RP_FOLDER_UNRELATED] =
        {"unrelated",
         "this node and the peer have data folders of different clusters: " CHECK_SIDES
         "Then give the node on the wrong side an empty data folder, without --bootstrap"},
    [RP_FOLDER_FOREIGN] = {"foreign", "the data folder belongs to another cluster: " CHECK_SIDES
                                      "If the peer has them, move this folder away; otherwise stop "
                                      "the peer, or correct the seeds"},
    [RP_FOLDER_IN_USE] =
        {"in_use", "the data folder is a copy of a running node's: stop that node, or remove "
                   "raft/ from the copy to join as a new member"},
    [RP_FOLDER_REPLACED] = {"replaced", "a copy of the data folder has replaced this node. The "
                                        "folder may hold unregistered files: "
                                        "remove only raft/ from it and start the node as a writer, "
                                        "which joins as a new member and registers them"},
    [RP_FOLDER_OUTDATED] = {"outdated",
                            "a copy of the data folder has joined since: not voting for now"},
};

const char *rp_folder_verdict_name(enum rp_folder_verdict verdict)
{
    return VERDICTS[verdict].name;
}

const char *rp_folder_verdict_advice(enum rp_folder_verdict verdict)
{
    return VERDICTS[verdict].advice;
}

/* Returns the number at that position of the text, or 0. Each is a space and 16 hex digits. */
static uint64_t parse_hex_field(struct rp_view version, size_t position)
{
    static const char DIGITS[] = "0123456789abcdef";
    const size_t first = sizeof RP_FOLDER_VERSION + position * (NUMBER_DIGITS + 1);
    uint64_t number = 0;
    if (version.length_bytes < first + NUMBER_DIGITS ||
        memcmp(version.bytes, RP_FOLDER_VERSION " ", sizeof RP_FOLDER_VERSION) != 0) {
        return 0;
    }
    for (size_t at = first; at < first + NUMBER_DIGITS; at += 1) {
        const char *digit = memchr(DIGITS, version.bytes[at], sizeof DIGITS - 1);
        if (digit == NULL) {
            return 0;
        }
        number = number << 4U | (uint64_t)(digit - DIGITS);
    }
    return number;
}

struct rp_data_folder_identity rp_folder_identity_parse(struct rp_view version)
{
    struct rp_data_folder_identity claim = {parse_hex_field(version, 0),
                                            parse_hex_field(version, 1),
                                            {0},
                                            parse_hex_field(version, 1 + RP_FOLDER_MEMBER_MAX)};
    for (size_t row = 0; row < RP_FOLDER_MEMBER_MAX - 1; row += 1) {
        claim.raft_ids[row] = parse_hex_field(version, 2 + row);
    }
    return claim;
}

static void append_hex_field(char text[RP_FOLDER_VERSION_BYTES], uint64_t number)
{
    (void)snprintf(text + strlen(text), NUMBER_DIGITS + 2, " %016" PRIx64, number);
}

struct rp_view rp_folder_check_version(const struct rp_folder_check *check, uint64_t session,
                                       uint64_t recorded_index, char text[RP_FOLDER_VERSION_BYTES])
{
    const bool is_claim = session != 0 && (check->has_records || check->members[1].raft_id != 0);
    memcpy(text, RP_FOLDER_VERSION, sizeof RP_FOLDER_VERSION);
    if (is_claim || rp_folder_check_id(check) != 0) {
        append_hex_field(text, rp_folder_check_id(check));
    }
    for (size_t row = 0; is_claim && row < RP_FOLDER_MEMBER_MAX; row += 1) {
        append_hex_field(text, row == 0 ? session : check->members[row].raft_id);
    }
    if (is_claim && recorded_index != 0) {
        append_hex_field(text, recorded_index);
    }
    return rp_view_text(text);
}

size_t rp_folder_check_member_row(const struct rp_folder_check *check, uint64_t raft_id)
{
    size_t found = 1;
    for (size_t row = 2; row < RP_FOLDER_MEMBER_MAX && check->members[found].raft_id != raft_id;
         row += 1) {
        if (check->members[row].raft_id == raft_id ||
            check->members[row].index < check->members[found].index) {
            found = row;
        }
    }
    return found;
}

void rp_folder_check_add_node_record(struct rp_folder_check *check,
                                     const struct rp_folder_node_record *record)
{
    const uint64_t id = parse_hex_field(record->version, 0);
    const size_t row = record->is_own ? 0 : rp_folder_check_member_row(check, record->raft_id);
    check->has_records = true;
    if (id != 0 && !record->is_applied) {
        check->tentative_id = id;
    } else if (id != 0 && record->index >= check->applied_index) {
        check->applied_id = id;
        check->applied_index = record->index;
    }
    if (record->index >= check->members[row].index && record->address.length_bytes > 0 &&
        record->address.length_bytes < RP_FOLDER_ADDRESS_BYTES_MAX) {
        check->members[row].index = record->index;
        check->members[row].raft_id = record->raft_id;
        memcpy(check->members[row].address, record->address.bytes, record->address.length_bytes);
        check->members[row].address[record->address.length_bytes] = '\0';
    }
}

void rp_folder_check_add_admitting_member(struct rp_folder_check *check, uint64_t raft_id)
{
    for (size_t row = 1; !check->has_records && row < RP_FOLDER_MEMBER_MAX; row += 1) {
        if (check->members[row].raft_id == 0 || check->members[row].raft_id == raft_id) {
            check->members[row].raft_id = raft_id;
            return;
        }
    }
}

/* Several leaders of an upgraded cluster may each draw an id before one is committed. */
bool rp_folder_ids_conflict(uint64_t first, uint64_t second)
{
    return first != second && first > UPGRADED_ID_MAX && second > UPGRADED_ID_MAX;
}

uint64_t rp_folder_check_id(const struct rp_folder_check *check)
{
    return check->applied_id != 0 ? check->applied_id : check->tentative_id;
}

/* A cluster with node records but no id was formed by an earlier version, so it gets an id below all time-based ids. */
void rp_folder_generate_cluster_id(struct rp_folder_check *check, int64_t wall_unix_ns,
                                   uint64_t raft_id)
{
    const uint64_t formed_ms = (uint64_t)wall_unix_ns / RP_NS_PER_MS;
    if (rp_folder_check_id(check) == 0) {
        check->tentative_id = 1U | (check->has_records ? raft_id >> 8U
                                                       : formed_ms << ID_RANDOM_BITS |
                                                             raft_id % (1U << ID_RANDOM_BITS));
    }
}

bool rp_folder_check_apply_verdict(struct rp_folder_check *check, enum rp_folder_verdict verdict,
                                   bool is_active, rp_time_ns now_ns, rp_time_ns patience_ns)
{
    check->rounds_due = ROUNDS_AFTER_VERDICT;
    if (verdict != RP_FOLDER_UNRELATED && verdict != RP_FOLDER_FOREIGN) {
        check->duplicate_rounds_due = ROUNDS_AFTER_DUPLICATE;
    }
    if (verdict == RP_FOLDER_UNRELATED || verdict == RP_FOLDER_OUTDATED ||
        (verdict == RP_FOLDER_FOREIGN && is_active)) {
        return false;
    }
    const bool is_indirect = verdict == RP_FOLDER_IN_USE && !check->has_met_original;
    if (check->refusal_ns == 0) {
        check->refusal_ns = now_ns + patience_ns;
    } else if (is_indirect && now_ns - check->verdict_ns > patience_ns / 3) {
        /* A peer that was frozen has only just read the last messages of a process that is gone, so a long
         * gap counts only as a part of the patience. */
        check->refusal_ns += now_ns - check->verdict_ns - patience_ns / 3;
    }
    check->verdict_ns = now_ns;
    return now_ns >= check->refusal_ns + (is_indirect ? LATE_MESSAGES_NS : 0);
}

void rp_folder_check_round_ended(struct rp_folder_check *check)
{
    check->has_asked_all = true;
    check->duplicate_rounds_due -= check->duplicate_rounds_due > 0;
    check->has_met_original &= check->duplicate_rounds_due > 0;
    if (check->rounds_due > 1) {
        check->rounds_due -= 1;
    } else {
        rp_folder_check_clear(check);
    }
}

void rp_folder_check_clear(struct rp_folder_check *check)
{
    check->is_cleared = check->has_asked_all = true;
    check->rounds_due = check->duplicate_rounds_due = 0;
    check->has_met_original = false;
    check->refusal_ns = 0;
}

void rp_folder_check_member_asked(struct rp_folder_check *check)
{
    if (check->refusal_ns == 0 && check->duplicate_rounds_due == 0) {
        check->is_cleared = true;
        check->rounds_due = 0;
    }
}
