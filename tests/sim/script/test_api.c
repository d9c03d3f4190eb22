/* Checks the rows that declare scenario calls. The compiler cannot see whether the type of an option fits the member
 * that receives it, and a scenario would find out only when it uses that option. */
#include <string.h>

#include "sim/script/api.h"
#include "sim/script/declare/script_declare.h"
#include "tests/lib/test.h"

static bool option_fits_struct_member(const struct script_option *option)
{
    const size_t size_bytes = option->to.size_bytes;
    switch (option->type) {
    case SCRIPT_FLAG:
    case SCRIPT_CHOICE: return size_bytes == sizeof(bool);
    case SCRIPT_WORD:
    case SCRIPT_EITHER:
    case SCRIPT_RELEASE: return size_bytes > 0 && size_bytes <= sizeof(uint64_t);
    case SCRIPT_COUNT:
    case SCRIPT_DRAWN_COUNT:
        return size_bytes == sizeof(uint64_t) ||
               (size_bytes == sizeof(uint32_t) && option->max > 0 && option->max <= UINT32_MAX);
    case SCRIPT_DURATION_RANGE:
    case SCRIPT_INTERVAL:
    case SCRIPT_FILE_SIZE: return size_bytes == sizeof(struct sim_range);
    case SCRIPT_PATH: return size_bytes == sizeof(struct rp_view);
    case SCRIPT_TEXT:
    case SCRIPT_NAME:
    case SCRIPT_CONFIG:
    case SCRIPT_NODE: return size_bytes == sizeof(void *);
    case SCRIPT_TABLE: return option->options != NULL;
    default: return option->type <= SCRIPT_CHANCE && size_bytes == sizeof(uint64_t);
    }
}

/* Returns the key of the first row that is wrong, searching inner tables too, or NULL. */
static const char *find_wrong_option(const struct script_option *option)
{
    for (; option != NULL && option->key != NULL; option += 1) {
        const bool needs_words = option->type >= SCRIPT_WORD && option->type <= SCRIPT_CHOICE;
        const bool has_reader = option->is_manual || option->read != NULL;
        if ((!has_reader && !option_fits_struct_member(option)) ||
            needs_words != (option->words != NULL) || option->given.size_bytes > sizeof(bool)) {
            return option->key;
        }
        const char *inner = find_wrong_option(option->options);
        if (inner != NULL) {
            return inner;
        }
    }
    return NULL;
}

TEST(every_option_fits_its_member)
{
    const struct script_call *call = NULL;
    for (size_t index = 0; (call = script_call_at(index)) != NULL; index += 1) {
        const char *key = find_wrong_option(call->options);
        ck_assert_msg(key == NULL, "%s: %s", call->name, key);
    }
    ck_assert_pstr_eq(find_wrong_option(script_scenario_options), NULL);
}

static const struct script_option wrong_options[][2] = {
    {{"duration_in_32_bits", SCRIPT_DURATION, .to = SCRIPT_WHOLE(uint32_t)}},
    {{"range_in_a_number", SCRIPT_DURATION_RANGE, .to = SCRIPT_WHOLE(uint64_t)}},
    {{"unlimited_count", SCRIPT_COUNT, .to = SCRIPT_WHOLE(uint32_t)}},
    {{"word_without_words", SCRIPT_WORD, .to = SCRIPT_WHOLE(uint32_t)}},
    {{"list_without_reader", SCRIPT_LIST, .to = SCRIPT_WHOLE(uint64_t)}},
};

TEST(wrong_option_is_found, .end = ROWS(wrong_options))
{
    ck_assert_pstr_eq(find_wrong_option(wrong_options[_i]), wrong_options[_i][0].key);
}

TEST(every_call_has_a_summary_sentence)
{
    const struct script_call *call = NULL;
    for (size_t index = 0; (call = script_call_at(index)) != NULL; index += 1) {
        const size_t length = strlen(call->summary);
        ck_assert_msg(length > 0 && length <= 72 && call->summary[length - 1] == '.', "%s",
                      call->name);
    }
}
