#include "sim/search/shrink/control.h"

#include <stdlib.h>
#include <string.h>

#include "protocol/release.h"
#include "sim/search/shrink/lua_tree.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/shrink/text.h"

/* Is it what stands behind a single "="? */
static bool is_set(const char *text, const struct shrink_node *literal)
{
    size_t at = literal->begin;
    while (at > 0 && strchr(" \t\n", text[at - 1]) != NULL) {
        at -= 1;
    }
    return at > 1 && text[at - 1] == '=' && strchr("=~<>", text[at - 2]) == NULL;
}

static bool is_other_release(const char *text, const struct shrink_node *node)
{
    enum rp_release release;
    return node->kind == SHRINK_STRING && is_set(text, node) &&
           rp_release_parse(rp_view_make(text + node->begin + 1, node->end - node->begin - 2),
                            &release) &&
           release != RP_RELEASE_CURRENT;
}

char *shrink_as_current(const char *text)
{
    struct shrink_tree tree;
    struct shrink_text changed = {.bytes = NULL};
    size_t at = 0;
    if (!shrink_tree_parse(text, &tree)) {
        return shrink_copy(text, strlen(text));
    }
    for (size_t row = 0; row < tree.count; row += 1) {
        if (is_other_release(text, &tree.nodes[row])) {
            shrink_put(&changed, text + at, tree.nodes[row].begin - at);
            shrink_say(&changed, "\"%s\"", rp_release_name(RP_RELEASE_CURRENT));
            at = tree.nodes[row].end;
        }
    }
    shrink_put(&changed, text + at, strlen(text + at));
    shrink_tree_clear(&tree);
    return shrink_take(&changed);
}

char *shrink_without_faults(const char *text)
{
    size_t count = 0;
    struct shrink_span *spans = shrink_fault_spans(text, &count);
    bool *kept = shrink_grow(NULL, (count + 1) * sizeof *kept);
    memset(kept, 0, (count + 1) * sizeof *kept);
    char *quiet = shrink_without(text, spans, kept, count);
    free(kept);
    free(spans);
    return quiet;
}

/* A text that is its own control fails, and is none. */
void shrink_controls_begin(struct shrink_trials *trials, const char *text)
{
    static char *(*const makers[SHRINK_CONTROLS_MAX])(const char *) = {shrink_as_current,
                                                                       shrink_without_faults};
    for (size_t row = 0; row < SHRINK_CONTROLS_MAX; row += 1) {
        char *other = makers[row](text);
        enum shrink_standing least =
            strcmp(other, text) == 0 ? SHRINK_STANDS_BAD : shrink_trial_standing(trials, other);
        if (least != SHRINK_STANDS_BAD) {
            trials->controls[trials->control_count++] =
                (struct shrink_control){makers[row], other, least};
        } else {
            free(other);
        }
    }
}
