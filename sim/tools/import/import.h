/* Turns the output of kubectl into a scenario (docs/reference/kubernetes.md): events become an incident with its times, and
 * manifests become a rollout. Files are untrusted. They are read object by object, within a memory limit, and only
 * names and numbers from them reach the scenario.
 *
 * read/ parses the files, and host/ passes their objects to the Lua modules of the other folders. */
#ifndef REPLISIM_SIM_IMPORT_IMPORT_H
#define REPLISIM_SIM_IMPORT_IMPORT_H

#include <jansson.h>
#include <stdio.h>

#include "protocol/base/types.h"

#define IMPORT_ERROR_BYTES 1024

struct import_file {
    const char *name; /* for messages */
    FILE *stream;     /* borrowed */
};

/* One --config: the text of a file that is part of the image, or one key that overrides all other sources. */
struct import_config {
    const char *file, *key; /* one of them is NULL */
    const char *text;
};

enum import_volume { IMPORT_VOLUME_UNKNOWN, IMPORT_VOLUME_KEPT, IMPORT_VOLUME_LOST };

/* All pointers are borrowed. For a member that is zero, the import chooses a value and reports it as an assumption. */
struct import_options {
    const char *const *selections; /* patterns for names of controllers, or LABEL=VALUE */
    size_t selection_count;
    const char *const *roles; /* PATTERN=ROLE, checked by import_is_role_rule */
    size_t role_count;
    const char *namespace_name;
    const char *container;
    const char *release; /* as rp_release_resolve accepts it; overrides the images */
    bool is_verbose;     /* also list the ignored fields that cannot change the verdict */
    /* If this object is set, `release` applies only to the images that are its keys, and `other_release` to the rest. */
    const json_t *release_images;
    const json_t
        *target_release_images; /* `check` uses it in that place for the manifests of --to */
    const char *other_release;
    const struct import_config *configs;
    size_t config_count;
    const char *volumes; /* "local" or "network"; NULL lets the name of the storage class decide */
    bool is_strict;      /* refuse what would otherwise be replaced by a guess with a warning */
    const char *command; /* the subcommand for advice in errors; NULL stands for import-k8s */
    const json_t *sets;  /* only for --manifests: an array with the sets of the run */
    /* The remaining members apply only to incidents. */
    const char *const *replicas; /* N or PATTERN=N, checked by import_is_replicas_rule */
    size_t replicas_count;
    enum import_volume volume;
    int64_t since_unix_s, until_unix_s;
    int64_t now_unix_s; /* when a table of events was printed */
};

struct import_result {
    char *scenario;                 /* owned; Lua */
    char *summary;                  /* owned; a human-readable report */
    char error[IMPORT_ERROR_BYTES]; /* "FILE:LINE: cause" */
};

/* Both importers return false for invalid input. The result then has an error and no texts. `pods` may be NULL. */
RP_MUST_USE bool import_incident(const struct import_file *events, const struct import_file *pods,
                                 const struct import_options *options,
                                 struct import_result *result_out);
RP_MUST_USE bool import_manifests(const struct import_file *files, size_t file_count,
                                  const struct import_options *options,
                                  struct import_result *result_out);
/* Both functions return the preflight.Model of sim/tools/check/model/native.lua, which the caller owns, or NULL with an
 * error in the result. The second one imports the `objects` of an earlier model, which may have been changed. */
json_t *import_model_of_files(const struct import_file *files, size_t file_count,
                              const struct import_options *options,
                              struct import_result *result_out);
json_t *import_model_of_objects(const json_t *objects, const struct import_options *options,
                                struct import_result *result_out);
/* Returns the result of supply.import (manifest/supply.lua), which the caller owns, or NULL with an error. The files
 * are read several times. */
json_t *import_supply(const struct import_file *files, size_t file_count,
                      const struct import_options *options, struct import_result *result_out);
/* Does the same with the `objects` of a model. */
json_t *import_supply_of_objects(const json_t *objects, const struct import_options *options,
                                 struct import_result *result_out);
void import_result_clear(struct import_result *result);

/* Parses a time such as "2026-03-14T09:30:00Z". It may have an offset, and a fraction, which is dropped. */
RP_MUST_USE bool import_parse_time(const char *text, int64_t *unix_s_out);
bool import_is_role_rule(const char *text);
bool import_is_replicas_rule(const char *text);

#endif
