#include "sim/tools/import/read/input.h"

#include <errno.h>

#include "protocol/wire/json.h"
#include "sim/tools/import/value.h"

#define AHEAD_BYTES (IMPORT_CHUNK_BYTES / 4)

static void read_chunk(struct import_input *input)
{
    char chunk[IMPORT_CHUNK_BYTES];
    struct rp_view view = rp_view_make(chunk, fread(chunk, 1, sizeof chunk, input->stream));
    if (ferror(input->stream)) {
        (void)import_fail(input->job, (struct import_file_location){input->place.file, 0},
                          "cannot be read: %s", strerror(errno));
    }
    input->is_drained = view.length_bytes < sizeof chunk;
    if (!input->is_begun) {
        sim_text_decoder_init(&input->decoder, view);
        input->is_begun = true;
    }
    memmove(input->bytes, input->bytes + input->at, input->end - input->at);
    input->end -= input->at;
    input->at = 0;
    input->end += sim_text_decode(&input->decoder, view, input->bytes + input->end);
    input->bytes[input->end] = '\0';
}

/* Refills the buffer, and skips byte-order marks, which concatenated files also have in the middle. */
static void refill_buffer(struct import_input *input)
{
    for (;; input->at += 3) {
        if (input->end - input->at < AHEAD_BYTES && !input->is_drained) {
            read_chunk(input);
        }
        if (input->bytes[input->at] != '\xEF' ||
            strncmp(input->bytes + input->at, "\xEF\xBB\xBF", 3) != 0) {
            return;
        }
    }
}

int import_input_peek(struct import_input *input)
{
    refill_buffer(input);
    if (input->at == input->end) {
        return IMPORT_END;
    }
    const uint8_t *at = (const uint8_t *)input->bytes + input->at;
    if (*at >= 0x80 && input->pending_bytes == 0) {
        input->pending_bytes = rp_utf8_length(at, (const uint8_t *)input->bytes + input->end);
        return input->pending_bytes == 0 ? '?' : *at;
    }
    return *at == '\r' ? '\n' : *at;
}

static int consume_byte(struct import_input *input)
{
    int byte = import_input_peek(input);
    if (byte == IMPORT_END) {
        return byte;
    }
    if (byte == '\n') {
        input->place.line += 1;
        input->at += strncmp(input->bytes + input->at, "\r\n", 2) == 0;
    }
    input->pending_bytes -= input->pending_bytes > 0;
    input->at += 1;
    return byte;
}

/* Skips the container logs in a `kubectl cluster-info dump`. A log's last line may lack a newline, so the end marker is
 * searched for at every byte. */
static void skip_dumped_logs(struct import_input *input)
{
    while (import_input_peek(input) == '=' &&
           import_starts_with(import_input_peek_text(input), "==== START logs for ")) {
        input->has_dumped_logs = true;
        while (!import_starts_with(import_input_peek_text(input), "==== END logs for ") &&
               consume_byte(input) != IMPORT_END) {
        }
        for (int byte = 0; byte != '\n' && byte != IMPORT_END;) {
            byte = consume_byte(input);
        }
    }
}

int import_input_next_byte(struct import_input *input)
{
    int byte = consume_byte(input);
    if (byte == '\n') {
        skip_dumped_logs(input);
    }
    return byte;
}

size_t import_input_next_plain_text(struct import_input *input, char *text_out, size_t room_bytes)
{
    static const bool is_structure[128] = {
        ['"'] = 1, [','] = 1, ['['] = 1, [']'] = 1, ['{'] = 1, ['}'] = 1};
    const uint8_t *text = (const uint8_t *)input->bytes + input->at;
    size_t length = 0;
    while (length < room_bytes && text[length] >= ' ' && text[length] < 128 &&
           !is_structure[text[length]]) {
        length += 1;
    }
    memcpy(text_out, text, length);
    input->at += length;
    return length;
}

const char *import_input_peek_text(struct import_input *input)
{
    refill_buffer(input);
    return input->bytes + input->at;
}

bool import_input_is_json(struct import_input *input)
{
    static const char blanks[] = " \t\r\n";
    const char *first = import_input_peek_text(input);
    first += strspn(first, blanks);
    if (*first != '{') {
        return *first == '[';
    }
    /* A YAML mapping and a Helm template can also begin with a brace. */
    char second = first[1 + strspn(first + 1, blanks)];
    return second == '"' || second == '}' || second == '\0';
}
