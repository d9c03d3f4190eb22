#include "sim/import/read/input.h"

#include <errno.h>

#include "protocol/wire/json.h"

#define AHEAD_BYTES (IMPORT_CHUNK_BYTES / 4)

struct import_input *import_input_new(struct import_job *job, const struct import_file *file)
{
    struct import_input *input = import_allocate(job, sizeof *input);
    input->job = job;
    input->stream = file->stream;
    input->place = (struct import_place){import_name(job, file->name), 1};
    return input;
}

static void read_chunk(struct import_input *input)
{
    char chunk[IMPORT_CHUNK_BYTES];
    struct rp_view view = rp_view_make(chunk, fread(chunk, 1, sizeof chunk, input->stream));
    if (ferror(input->stream)) {
        (void)import_fail(input->job, (struct import_place){input->place.file, 0},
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

static void fill(struct import_input *input)
{
    if (input->end - input->at < AHEAD_BYTES && !input->is_drained) {
        read_chunk(input);
    }
}

/* Files that were joined have marks in their middle. */
static void skip_marks(struct import_input *input)
{
    fill(input);
    while (input->bytes[input->at] == '\xEF' &&
           strncmp(input->bytes + input->at, "\xEF\xBB\xBF", 3) == 0) {
        input->at += 3;
        fill(input);
    }
}

int import_input_peek(struct import_input *input)
{
    skip_marks(input);
    if (input->at == input->end) {
        return IMPORT_END;
    }
    const uint8_t *at = (const uint8_t *)input->bytes + input->at;
    if (*at >= 0x80 && input->sign_rest_bytes == 0) {
        input->sign_rest_bytes = rp_utf8_length(at, (const uint8_t *)input->bytes + input->end);
        return input->sign_rest_bytes == 0 ? '?' : *at;
    }
    return *at == '\r' ? '\n' : *at;
}

static int take_byte(struct import_input *input)
{
    int byte = import_input_peek(input);
    if (byte == IMPORT_END) {
        return byte;
    }
    if (byte == '\n') {
        input->place.line += 1;
        input->at += strncmp(input->bytes + input->at, "\r\n", 2) == 0;
    }
    input->sign_rest_bytes -= input->sign_rest_bytes > 0;
    input->at += 1;
    return byte;
}

static bool is_ahead(struct import_input *input, const char *text)
{
    return strncmp(import_input_ahead(input), text, strlen(text)) == 0;
}

/* The last line of a log may lack its line end, so the closing marker is sought at every byte. */
static void skip_dumped_logs(struct import_input *input)
{
    while (import_input_peek(input) == '=' && is_ahead(input, "==== START logs for ")) {
        input->has_dumped_logs = true;
        while (!is_ahead(input, "==== END logs for ") && take_byte(input) != IMPORT_END) {
        }
        for (int byte = 0; byte != '\n' && byte != IMPORT_END;) {
            byte = take_byte(input);
        }
    }
}

int import_input_take(struct import_input *input)
{
    int byte = take_byte(input);
    if (byte == '\n') {
        skip_dumped_logs(input);
    }
    return byte;
}

const char *import_input_ahead(struct import_input *input)
{
    skip_marks(input);
    return input->bytes + input->at;
}

bool import_input_is_json(struct import_input *input)
{
    static const char blanks[] = " \t\r\n";
    const char *first = import_input_ahead(input);
    first += strspn(first, blanks);
    if (*first != '{') {
        return *first == '[';
    }
    /* A mapping of YAML and a template of Helm begin with a brace, too. */
    char second = first[1 + strspn(first + 1, blanks)];
    return second == '"' || second == '}' || second == '\0';
}
