/* Derives the program and its release from a container image. */
#include <fnmatch.h>

#include "protocol/release_version.h"
#include "sim/import/workload/setup.h"

#define NAME_BYTES 128

/* Mirrors change the registry and the path, and some fold the path into the name. */
static const struct {
    const char *pattern;
    enum import_program program;
} NAMES[] = {
    {"arc", IMPORT_ARC},
    {"*basekick*[-_.]arc", IMPORT_ARC},
    {"arc-enterprise", IMPORT_ARC},
    {"arc-fips", IMPORT_ARC},
    {"replisim", IMPORT_REPLISIM},
    {"*[-_.]replisim", IMPORT_REPLISIM},
};

/* An image is [REGISTRY[:PORT]/][PATH/]NAME[:TAG][@DIGEST]. Returns NAME and what follows it. */
static const char *name_of(const char *image)
{
    const char *slash = strrchr(image, '/');
    return slash == NULL ? image : slash + 1;
}

static struct rp_view tag_of(const char *image)
{
    const char *end = name_of(image) + strcspn(name_of(image), ":@");
    return *end == ':' ? rp_view_make(end + 1, strcspn(end + 1, "@")) : rp_view_text("");
}

enum import_program import_program_of(const char *image)
{
    char name[NAME_BYTES];
    (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(name_of(image), ":@"), name_of(image));
    for (size_t row = 0; row < IMPORT_ROWS(NAMES); row += 1) {
        if (fnmatch(NAMES[row].pattern, name, 0) == 0) {
            return NAMES[row].program;
        }
    }
    return IMPORT_OTHER_PROGRAM;
}

bool import_has_node_image(const json_t *pod)
{
    const json_t *containers = import_get(pod, "spec.containers");
    for (size_t index = 0; index < json_array_size(containers); index += 1) {
        const char *image = import_text(json_array_get(containers, index), "image");
        if (import_program_of(image) != IMPORT_OTHER_PROGRAM) {
            return true;
        }
    }
    return false;
}

static void read_option(struct import_setup *setup, bool has_arc_settings)
{
    const struct import_container *container = &setup->container;
    char note[RP_RELEASE_NOTE_BYTES];
    if (!rp_release_resolve(rp_view_text(container->job->options->release), &setup->release,
                            note)) {
        (void)import_fail(container->job, container->place, "--release: not a release");
    } else if (note[0] != '\0') {
        import_note(container->job, IMPORT_WARNING, "%s", note);
    }
    if (setup->program != IMPORT_OTHER_PROGRAM || container->spec == NULL) {
        return;
    }
    if (has_arc_settings && setup->release != RP_RELEASE_CURRENT) {
        setup->program = IMPORT_ARC;
    }
    import_container_note(container, IMPORT_ASSUMED, "%s",
                          setup->program == IMPORT_ARC
                              ? "the image is a build of Arc"
                              : "the image is not Arc, so the workload lends only its shape");
}

static void read_arc_tag(struct import_setup *setup, const char *image)
{
    const struct import_container *container = &setup->container;
    const struct rp_view tag = tag_of(image);
    char note[RP_RELEASE_NOTE_BYTES] = "";
    const bool is_name =
        rp_release_parse(tag, &setup->release); /* the tag `current` is not a version */
    if (!is_name && rp_release_resolve(tag, &setup->release, note)) {
        if (note[0] != '\0') {
            import_note(container->job, IMPORT_WARNING, "%s", note);
        }
    } else if (note[0] != '\0') {
        (void)import_fail(container->job, container->place, "%s: image %s: %s",
                          container->workload->name, image, note);
    } else {
        setup->release = RP_RELEASE_ARC_26_09;
        import_note(
            container->job, IMPORT_WARNING,
            "The image %s names no version of Arc. It was imported as the newest model, the "
            "release arc-26.09 (--release).",
            image);
    }
}

void import_read_image(struct import_setup *setup, bool has_arc_settings)
{
    const struct import_container *container = &setup->container;
    const char *image = import_name(container->job, name_of(import_text(container->spec, "image")));
    setup->program = import_program_of(image);
    setup->release = RP_RELEASE_CURRENT;
    if (container->job->options->release != NULL) {
        read_option(setup, has_arc_settings);
    } else if (setup->program == IMPORT_ARC) {
        read_arc_tag(setup, image);
    } else if (setup->program == IMPORT_OTHER_PROGRAM) {
        import_note(container->job, has_arc_settings ? IMPORT_FIRST_WARNING : IMPORT_WARNING,
                    "%s, so the workload lends only its shape. It was imported as the release "
                    "current, replisim's own implementation%s.",
                    *image == '\0'
                        ? "The input names no image"
                        : import_format(container->job, "The image %s is not Arc", image),
                    has_arc_settings ? ". If it is a build of Arc, give its version with --release"
                                     : " (--release)");
    }
}
