/* Fuzzes configuration files (config_file.h, toml.h). Any text is parsed or refused with a cause,
 * in bounded memory, and a parsed value survives being written and read again. */
#include "protocol/base/buffer.h"
#include "protocol/base/toml.h"
#include "protocol/config_file.h"
#include "tests/fuzz/input.h"

#define WHOLE_BYTES_MAX ((size_t)1 << 24)

/* Writes the value as a string with every special character escaped. */
static void write_escaped_assignment(struct rp_buffer *out, struct rp_view value)
{
    RP_ASSERT(rp_buffer_append_text(out, "k = \"") == 0);
    for (size_t i = 0; i < value.length_bytes; i++) {
        static const char HEX[] = "0123456789abcdef";
        uint8_t byte = value.bytes[i];
        const uint8_t escape[6] = {
            '\\', 'u', '0', '0', (uint8_t)HEX[byte >> 4], (uint8_t)HEX[byte & 15]};
        bool is_special = byte < 0x20 || byte == '"' || byte == '\\' || byte == 0x7f;
        RP_ASSERT(rp_buffer_append(out, is_special ? rp_view_make(escape, 6)
                                                   : rp_view_make(&byte, 1)) == 0);
    }
    RP_ASSERT(rp_buffer_append_text(out, "\"") == 0);
}

static void check_value_round_trip(struct fuzz_memory *memory, struct rp_view value)
{
    struct rp_toml_parser toml;
    struct rp_toml_entry entry;
    struct rp_buffer text;
    char note[160];
    bool has_entry = false;
    rp_buffer_init(&text, &memory->alloc, WHOLE_BYTES_MAX);
    write_escaped_assignment(&text, value);
    RP_ASSERT(rp_toml_init(&toml, &memory->alloc, rp_buffer_view(&text)) == 0);
    RP_ASSERT(rp_toml_next_entry(&toml, &entry, &has_entry, note) == 0 && has_entry);
    RP_ASSERT(rp_view_equal(entry.value, value) && entry.line == 1);
    RP_ASSERT(rp_toml_next_entry(&toml, &entry, &has_entry, note) == 0 && !has_entry);
    rp_toml_clear(&toml);
    rp_buffer_clear(&text);
}

static void check_toml(struct fuzz_memory *memory, struct rp_view text)
{
    struct rp_toml_parser toml;
    struct rp_toml_entry entry;
    char note[160];
    bool has_entry = true;
    uint32_t line = 1;
    RP_ASSERT(rp_toml_init(&toml, &memory->alloc, text) == 0);
    while (has_entry) {
        int error = rp_toml_next_entry(&toml, &entry, &has_entry, note);
        RP_ASSERT(error == 0 ||
                  (error == RP_ERR_SYNTAX && !has_entry && strlen(note) < sizeof note));
        if (has_entry) {
            RP_ASSERT(entry.key.length_bytes <= text.length_bytes + 1 && entry.line >= line);
            line = entry.line;
            check_value_round_trip(memory, entry.value);
        }
    }
    rp_toml_clear(&toml);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct fuzz_input input = fuzz_input_of(data, size);
    struct fuzz_memory memory;
    struct rp_config config;
    char note[RP_CONFIG_FILE_NOTE_BYTES];
    fuzz_memory_init(&memory);
    struct rp_chunk chunk = fuzz_chunk(&memory, fuzz_rest(&input));
    check_toml(&memory, rp_chunk_view(chunk));
    RP_ASSERT(rp_config_init(&config, &memory.alloc) == 0);
    int error = rp_config_file_apply(&config, rp_chunk_view(chunk), note);
    RP_ASSERT(error == 0 || strchr(note, ':') != NULL);
    rp_config_clear(&config);
    rp_block_release(chunk.block);
    fuzz_memory_check(&memory);
    return 0;
}
