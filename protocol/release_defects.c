#include "protocol/release_defects.h"

#include <string.h>

#include "protocol/base/panic.h"

/* The values of a trait ascend from the oldest behaviour, so a removal never undoes a fix of a later release. */
#define AT_LEAST(trait, value) ((trait) = (trait) < (value) ? (value) : (trait))

/* ---- Removals. Each cites behaviour.md, whose section 19 describes Arc's behaviour. ------------ */

/* 2 */
static void retry_registrations(struct rp_traits *traits)
{
    AT_LEAST(traits->registration, RP_REGISTER_UNTIL_SEEN);
}

/* 2. Recovery uses the registrar that retries. */
static void register_files_found_at_start(struct rp_traits *traits)
{
    AT_LEAST(traits->flush_recovery, RP_FLUSH_RECOVERY_FROM_DISK);
    retry_registrations(traits);
}

/* 13.4 */
static void flush_before_registrar_stops(struct rp_traits *traits)
{
    AT_LEAST(traits->stop_order, RP_STOP_REGISTERS_LAST_FLUSH);
}

static void register_last_flush(struct rp_ingest_rules *rules)
{
    rules->registers_last_flush = true;
}

/* 10.4 */
static void retry_failed_pulls(struct rp_traits *traits)
{
    if (traits->rescan == RP_RESCAN_NEVER) {
        traits->rescan = RP_RESCAN_WHILE_MISSING;
    }
}

/* 7.1 */
static void pull_own_files(struct rp_traits *traits)
{
    AT_LEAST(traits->own_files, RP_OWN_FILES_WALKED);
}

/* ---- The table --------------------------------------------------------------------------------- */

/* clang-format off */
static const struct rp_defect DEFECTS[] = {
    {"registration-not-retried",
     "a registration that fails is not retried",
     "reference-registered-once", "unregistered", .fix_traits = retry_registrations},
    {"last-flush-not-registered",
     "a stopping writer flushes its buffer after it has stopped registering files",
     "reference-last-flush", "unregistered lost", flush_before_registrar_stops, register_last_flush},
    {"unregistered-after-restart",
     "a restarted writer does not register the files that it finds unregistered on its volume",
     "reference-killed-before-it-registered", "unregistered", .fix_traits = register_files_found_at_start},
    {"pull-not-retried",
     "a pod that fails three times to pull a file does not try again until it restarts",
     "reference-attempts-used-up", "incomplete stuck no_reader visible lost", .fix_traits = retry_failed_pulls},
    {"own-files-not-pulled",
     "a writer never pulls a missing file that it wrote itself",
     "reference-own-file-lost", "incomplete stuck visible lost", .fix_traits = pull_own_files},
};
/* clang-format on */

#define DEFECT_COUNT (sizeof DEFECTS / sizeof DEFECTS[0])
_Static_assert(DEFECT_COUNT <= RP_DEFECT_COUNT_MAX, "widen rp_defect_set");

const struct rp_defect *rp_defect_at(size_t index)
{
    return index < DEFECT_COUNT ? &DEFECTS[index] : NULL;
}

void rp_defects_fix_traits(rp_defect_set defects, enum rp_release release, struct rp_traits *traits)
{
    for (size_t index = 0; index < DEFECT_COUNT && release != RP_RELEASE_CURRENT; index++) {
        if ((defects >> index & 1) != 0 && DEFECTS[index].fix_traits != NULL) {
            DEFECTS[index].fix_traits(traits);
        }
    }
}

void rp_defects_fix_ingest(rp_defect_set defects, enum rp_release release,
                           struct rp_ingest_rules *rules)
{
    for (size_t index = 0; index < DEFECT_COUNT && release != RP_RELEASE_CURRENT; index++) {
        if ((defects >> index & 1) != 0 && DEFECTS[index].fix_ingest != NULL) {
            DEFECTS[index].fix_ingest(rules);
        }
    }
}

/* The copies are made with memcpy, so that their padding compares equal. */
bool rp_defect_is_in(size_t index, enum rp_release release, rp_version version)
{
    RP_ASSERT(index < DEFECT_COUNT);
    const void *usual_traits = rp_release_traits(release);
    const void *usual_rules = rp_release_ingest(release, version);
    struct rp_traits traits;
    struct rp_ingest_rules rules;
    rp_defects_fix_traits(1U << index, release, memcpy(&traits, usual_traits, sizeof traits));
    rp_defects_fix_ingest(1U << index, release, memcpy(&rules, usual_rules, sizeof rules));
    return memcmp(usual_traits, &traits, sizeof traits) != 0 ||
           memcmp(usual_rules, &rules, sizeof rules) != 0;
}

const char *rp_defect_fixed_in(size_t index, enum rp_release release, rp_version version)
{
    const struct rp_ingest_rules *rules = rp_release_ingest(release, version);
    for (;;) {
        const char *next = (++rules)->since;
        if (next == NULL) {
            release = rp_release_next(release);
            if (release >= RP_RELEASE_CURRENT) {
                return NULL;
            }
            rules = rp_release_describe(release)->ingest;
            next = rp_release_describe(release)->versions.first;
        }
        if (next != NULL &&
            !rp_defect_is_in(index, release, rp_version_parse(rp_view_text(next)))) {
            return next;
        }
    }
}
