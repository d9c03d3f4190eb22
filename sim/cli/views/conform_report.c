#include "sim/cli/views/conform_report.h"

#include "protocol/base/panic.h"
#include "sim/cli/common/cli.h"
#include "sim/cli/views/view.h"

static json_t *item_json(const struct conform_suite *suite, size_t index)
{
    const struct conform_item *item = suite->at(index);
    return json_pack("{sI ss ss ss}", "number", (json_int_t)index + 1, "name", item->name,
                     "section", item->section, "claim", item->claim);
}

void conform_report_catalogue(const struct conform_suite *suite)
{
    json_t *items = json_array();
    for (size_t index = 0; index < suite->count(); index++) {
        const struct conform_item *item = suite->at(index);
        json_t *releases = json_array();
        for (enum rp_release release = 0; release < RP_RELEASE_COUNT; release++) {
            if (item->is_weak != NULL && item->is_weak(rp_release_traits(release))) {
                json_array_append_new(releases, json_string(rp_release_name(release)));
            }
        }
        json_array_append_new(items,
                              json_pack("{so so ss?}", "item", item_json(suite, index),
                                        "weak_releases", releases, "weakness", item->weakness));
    }
    cli_view(stdout, "conform.catalogue", items);
}

void conform_report_add(struct conform_report *report, size_t index,
                        const struct conform_result *result)
{
    RP_ASSERT(index == json_array_size(report->items));
    json_t *item = item_json(report->suite, index);
    json_object_update_new(
        item, json_pack("{ss ss sf}", "verdict", conform_verdict_name(result->verdict), "note",
                        result->note, "seconds", (double)result->took_ns / (double)RP_NS_PER_S));
    json_array_append_new(report->items, item);
    report->counts[result->verdict] += 1;
    if (!report->is_json) {
        cli_view(stdout, "conform.item", json_incref(item));
        (void)fflush(stdout);
    }
}

int conform_report_end(const struct conform_report *report, const char *junit_path)
{
    int code = report->counts[CONFORM_FAILED] > 0 ? CLI_EXIT_FAIL : CLI_EXIT_PASS;
    json_t *document = json_pack("{ss ss sO}", "peer", report->address, "release",
                                 rp_release_name(report->release), "items", report->items);
    for (enum conform_verdict verdict = 0; verdict < CONFORM_VERDICT_COUNT; verdict++) {
        json_object_set_new(document, conform_verdict_name(verdict),
                            json_integer((json_int_t)report->counts[verdict]));
    }
    if (report->is_json) {
        code = json_dumpf(document, stdout, JSON_INDENT(2)) == 0 ? code : CLI_EXIT_BROKEN;
        (void)putchar('\n');
    } else {
        json_object_set_new(document, "first_failed", json_string(report->suite->first_failed));
        cli_view(stdout, "conform.totals", json_incref(document));
    }
    struct atomic_file junit;
    if (junit_path != NULL && !(cli_file_open(&junit, junit_path) &&
                                cli_view(junit.file, "junit.conform", json_incref(document)) &&
                                cli_file_commit(&junit))) {
        code = CLI_EXIT_WRONG;
    }
    json_decref(document);
    return code;
}
