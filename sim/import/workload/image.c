/* Derives the program and its release from a container image. */
#include <fnmatch.h>

#include "protocol/release_version.h"
#include "sim/import/workload/setup.h"

#define NAME_BYTES 128

/* An image is [REGISTRY[:PORT]/][PATH/]NAME[:TAG][@DIGEST]. Returns NAME and what follows it. */
static const char *image_basename(const char *image)
{
    const char *slash = strrchr(image, '/');
    return slash == NULL ? image : slash + 1;
}

enum import_program import_program_of_image(const char *image)
{
    char name[NAME_BYTES];
    (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(image_basename(image), ":@"),
                   image_basename(image));
    /* Mirrors change the registry and the path, and some fold the path into the name. */
    if (import_is_in_word_list(name, "arc arc-enterprise arc-fips") ||
        fnmatch("*basekick*[-_.]arc", name, 0) == 0) {
        return IMPORT_ARC;
    }
    const bool is_replisim =
        strcmp(name, "replisim") == 0 || fnmatch("*[-_.]replisim", name, 0) == 0;
    return is_replisim ? IMPORT_REPLISIM : IMPORT_OTHER_PROGRAM;
}

bool import_has_database_image(const json_t *pod)
{
    const json_t *containers = import_json_at_path(pod, "spec.containers");
    for (size_t index = 0; index < json_array_size(containers); index += 1) {
        const char *image = import_json_string(json_array_get(containers, index), "image");
        if (import_program_of_image(image) != IMPORT_OTHER_PROGRAM) {
            return true;
        }
    }
    return false;
}

/* Warns of a version that has no model of its own. `note` comes from rp_release_resolve, and may be empty. */
static void warn_of_inexact_release(struct import_workload_setup *setup, const char *note)
{
    if (note[0] == '\0') {
        return;
    }
    /* The note uses replisim's names of releases, which a user of `check` does not know. */
    if (setup->job->options->is_strict && setup->release == RP_RELEASE_ARC) {
        note = import_format(setup->job,
                             "Arc %s may behave differently from what is simulated: a development "
                             "version shortly before 26.09.1.",
                             setup->version);
    }
    import_note(setup->job, IMPORT_WARNING, "%s", note);
}

static void apply_release_option(struct import_workload_setup *setup, bool has_arc_settings)
{
    char note[RP_RELEASE_NOTE_BYTES];
    if (!rp_release_resolve(rp_view_text(setup->version), &setup->release, note)) {
        (void)import_fail(setup->job, setup->place, "--release: not a release");
    } else {
        warn_of_inexact_release(setup, note);
    }
    if (setup->program != IMPORT_OTHER_PROGRAM || setup->container == NULL) {
        return;
    }
    if (has_arc_settings && setup->release != RP_RELEASE_CURRENT) {
        setup->program = IMPORT_ARC;
    } else if (setup->job->options->is_strict && setup->release == RP_RELEASE_CURRENT &&
               (has_arc_settings || strstr(setup_command_line(setup), "replisim") != NULL)) {
        setup->program = IMPORT_REPLISIM;
        setup_add_summary_note(setup, IMPORT_ASSUMED, "the image is a build of replisim");
        return;
    }
    setup_add_summary_note(setup, IMPORT_ASSUMED, "%s",
                           setup->program == IMPORT_ARC
                               ? "the image is a build of Arc"
                               : "the image is not Arc, so only its Kubernetes settings are used");
}

/* Returns the option that sets the release of the setup's image, and its value, which may be NULL. */
static const char *release_option(const struct import_workload_setup *setup, const char **value_out)
{
    const struct import_options *options = setup->job->options;
    const bool is_other = options->release_images != NULL &&
                          json_object_get(options->release_images,
                                          import_json_string(setup->container, "image")) == NULL;
    *value_out = is_other ? options->other_release : options->release;
    return is_other ? "--to-release" : "--release";
}

/* Sets the release from the tag of an Arc image. `image` has no registry and no path. */
static void read_arc_tag(struct import_workload_setup *setup, const char *image, const char *option)
{
    const char *end = image + strcspn(image, ":@");
    const struct rp_view tag = rp_view_make(end + 1, *end == ':' ? strcspn(end + 1, "@") : 0);
    char note[RP_RELEASE_NOTE_BYTES] = "";
    /* A tag such as `current` names a release of replisim, but no version of Arc. */
    const bool is_version =
        !rp_release_parse(tag, &setup->release) && rp_release_resolve(tag, &setup->release, note);
    const bool is_guess =
        is_version ? note[0] != '\0' && setup->release == RP_RELEASE_ARC_26_09 : note[0] == '\0';
    setup->version = import_copy_prefix(setup->job, tag.bytes, tag.length_bytes);
    if (is_guess && setup->job->options->is_strict) {
        (void)import_fail(
            setup->job, setup->place,
            "%s: the image %s %s. Give the version to simulate, as in %s 26.09.4",
            setup->workload->name, image,
            is_version ? "may be newer than Arc 26.09.4, the last version that replisim models"
                       : "names no version of Arc",
            option);
    } else if (is_version) {
        warn_of_inexact_release(setup, note);
    } else if (note[0] != '\0') {
        (void)import_fail(setup->job, setup->place, "%s: image %s: %s", setup->workload->name,
                          image, note);
    } else {
        setup->release = RP_RELEASE_ARC_26_09;
        import_note(setup->job, IMPORT_WARNING,
                    "The image %s names no version of Arc. It was imported as the newest model, "
                    "the release arc-26.09 (--release).",
                    image);
    }
}

void setup_read_image(struct import_workload_setup *setup, bool has_arc_settings)
{
    const char *image = import_intern_printable(
        setup->job, image_basename(import_json_string(setup->container, "image")));
    setup->program = import_program_of_image(image);
    setup->release = RP_RELEASE_CURRENT;
    const char *option = release_option(setup, &setup->version);
    if (setup->version != NULL) {
        apply_release_option(setup, has_arc_settings);
    } else if (setup->program == IMPORT_ARC) {
        read_arc_tag(setup, image, option);
    } else if (setup->program == IMPORT_OTHER_PROGRAM) {
        import_note(setup->job, has_arc_settings ? IMPORT_SEVERE : IMPORT_WARNING,
                    "%s, so only its Kubernetes settings are used. It was imported as the release "
                    "current, replisim's own implementation%s.",
                    *image == '\0' ? "The input names no image"
                                   : import_format(setup->job, "The image %s is not Arc", image),
                    has_arc_settings ? ". If it is a build of Arc, give its version with --release"
                                     : " (--release)");
    }
    if (setup->program == IMPORT_OTHER_PROGRAM && setup->job->options->is_strict) {
        (void)import_fail(
            setup->job, setup->place,
            "%s: the image \"%s\" is neither Arc nor replisim. Choose the right pods "
            "with --select or --container. For your own build of Arc, give its version "
            "with %s; the container then needs ARC_ variables or an arc.toml",
            setup->workload->name, image, option);
    }
}
