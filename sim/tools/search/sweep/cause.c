#include "sim/tools/search/sweep/cause.h"

#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/result/failure.h"

/* ---- Errors without their numbers -------------------------------------------------------------- */

/* Bytes of the number at `text`: decimal digits; after "0x", or eight and more with a digit in them,
 * hexadecimal ones. 0: none. */
static size_t number_length(const char *text)
{
    static const char hex_digits[] = "0123456789abcdefABCDEF";
    if (strncmp(text, "0x", 2) == 0 && strspn(text + 2, hex_digits) > 0) {
        return 2 + strspn(text + 2, hex_digits);
    }
    const size_t hex = strspn(text, hex_digits);
    return hex >= 8 && strspn(text, "abcdefABCDEF") < hex ? hex : strspn(text, "0123456789");
}

void sweep_error_kind(const char *error, char kind_out[SWEEP_CAUSE_BYTES])
{
    size_t used = 0;
    while (*error != '\0' && *error != '\n' && *error != '\r' && used < SWEEP_CAUSE_BYTES - 1) {
        size_t length = number_length(error);
        kind_out[used++] = length > 0 ? '#' : *error;
        error += length > 0 ? length : 1;
    }
    /* Cut off, perhaps within a character: its bytes go, up to its first. */
    for (int i = 0; i < 3 && used == SWEEP_CAUSE_BYTES - 1 - (size_t)i &&
                    ((unsigned char)kind_out[used - 1] & 0xC0) == 0x80;
         i++) {
        used -= 1;
    }
    if (used >= SWEEP_CAUSE_BYTES - 4 && ((unsigned char)kind_out[used - 1] & 0xC0) == 0xC0) {
        used -= 1;
    }
    kind_out[used] = '\0';
}

/* ---- Judgements without their nodes ------------------------------------------------------------ */

#define MESSAGE_BYTES 1024

static bool is_name_byte(char byte)
{
    return isalnum((unsigned char)byte) || byte == '_';
}

/* Bytes of the longest name of a node that begins here and ends as a word does; 0: none. */
static size_t node_length(const json_t *nodes, const char *text)
{
    size_t longest = 0;
    for (void *at = json_object_iter((json_t *)(uintptr_t)nodes); at != NULL;
         at = json_object_iter_next((json_t *)(uintptr_t)nodes, at)) {
        const char *name = json_object_iter_key(at);
        size_t length = strlen(name);
        if (length > longest && strncmp(text, name, length) == 0 && !is_name_byte(text[length])) {
            longest = length;
        }
    }
    return longest;
}

char *sweep_failure_kind(const json_t *result, const json_t *violation)
{
    static const char node[] = "a node";
    json_t *nodes = json_object(), *pod;
    const char *id;
    json_object_update(nodes, json_object_get(result, "counters"));
    json_object_foreach(json_object_get(json_object_get(result, "service"), "names"), id, pod)
    {
        if (json_is_string(pod) && json_object_get(violation, "wait") != NULL) {
            json_object_set(nodes, json_string_value(pod), pod); /* Waits name pods. */
        }
    }
    char *message = sim_failure_cause(violation);
    char general[MESSAGE_BYTES], kind[SWEEP_CAUSE_BYTES];
    size_t used = 0;
    for (const char *at = message; *at != '\0' && used + sizeof node < sizeof general;) {
        bool is_begin = at == message || !is_name_byte(at[-1]);
        size_t length = is_begin ? node_length(nodes, at) : 0;
        if (length > 0) {
            memcpy(general + used, node, sizeof node - 1);
            used += sizeof node - 1;
            at += length;
        } else {
            general[used++] = *at++;
        }
    }
    general[used] = '\0';
    free(message);
    json_decref(nodes);
    sweep_error_kind(general, kind);
    struct sim_builder text = {0};
    sim_builder_text(&text, kind);
    sim_failure_append_failing(violation, &text);
    return sim_builder_take(&text);
}
