/* Judgements of a scenario's own, told one from another by their message. */
#include <string.h>

#include "sim/result/failure_message.h"
#include "tests/lib/test.h"

static const struct {
    const char *name, *place, *detail, *message;
} judgements[] = {
    {"a check", "story/check", "a/b.lua:10: reader-2 came too late", "reader-2 came too late"},
    {"a colon of its own", "story/check", "b.lua:9: 30 s: refused", "30 s: refused"},
    {"a colon in the file's name", "story/check", "a:b.lua:9: late", "late"},
    {"a check without a place", "story/check", "late", "late"},
    {"always", "story/always", "b:9: holds", "b:9: holds"},
    {"a settle", "story/wait",
     "settle timed out: reader-1 lacks 3 files; failing properties: converges",
     "settle timed out; failing properties: converges"},
    {"another settle", "story/wait",
     "settle timed out: reader-1 is not ready; failing properties: becomes-ready, registers-all; "
     "no leader",
     "settle timed out; failing properties: becomes-ready, registers-all"},
    {"a wait", "story/wait", "reader-1: no file; failing properties: converges",
     "reader-1: no file; failing properties: converges"},
    {"none of the script's", "reader/idle", "b.lua:9: late", ""},
};

TEST(the_message_is_what_parts_judgements, .end = ROWS(judgements))
{
    char message[256];
    sim_judgement_message(judgements[_i].place, judgements[_i].detail, message, sizeof message);
    ck_assert_msg(strcmp(message, judgements[_i].message) == 0, "%s: \"%s\"", judgements[_i].name,
                  message);
}
