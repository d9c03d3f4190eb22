#define _XOPEN_SOURCE 700 /* needed for realpath */
#include "reports/run/render.h"

#include <errno.h>
#include <lauxlib.h>
#include <openssl/evp.h>
#include <openssl/sha.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "protocol/base/panic.h"
#include "reports/run/csv.h"
#include "reports/run/read.h"
#include "sim/base/lua/host.h"
#include "sim/base/process/spawn.h"

/* The C state behind the Lua table `output`, through which a report writes its files. */
struct render_context {
    const char *module, *function, *folder, *plots_folder;
    json_t *document;
    int status;
    char *note; /* buffer of REPORT_NOTE_BYTES for an error or warning message */
};

static struct render_context *render_context_of(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

/* Pushes and returns the path, inside the output folder, of the file that the first Lua argument names. */
static const char *push_output_file_path(lua_State *lua)
{
    return lua_pushfstring(lua, "%s/%s", render_context_of(lua)->folder, luaL_checkstring(lua, 1));
}

/* Raises a Lua error that reports a failed system call on `subject`. */
static int raise_write_error(lua_State *lua, const char *subject)
{
    struct render_context *output = render_context_of(lua);
    (void)snprintf(output->note, REPORT_NOTE_BYTES, "%.300s: %s", subject, strerror(errno));
    output->status = REPORT_ERR_WRITE;
    return lua_error(lua);
}

/* Ends the report because an input is unreadable or malformed. The message is on top of the stack. */
static int raise_read_error(lua_State *lua)
{
    struct render_context *output = render_context_of(lua);
    (void)snprintf(output->note, REPORT_NOTE_BYTES, "%s", luaL_checkstring(lua, -1));
    output->status = REPORT_ERR_READ;
    return lua_error(lua);
}

/* Returns the text of the file whose path is on top of the stack, or nil, a message and whether the file exists. */
static int read_file(lua_State *lua)
{
    const char *path = luaL_checkstring(lua, -1);
    char note[REPORT_NOTE_BYTES];
    size_t length_bytes = 0;
    char *text = report_read_text(path, &length_bytes, note);
    if (text == NULL) {
        lua_pushnil(lua);
        lua_pushstring(lua, note);
        lua_pushboolean(lua, access(path, F_OK) == 0);
        return 3;
    }
    lua_pushlstring(lua, text, length_bytes);
    free(text);
    return 1;
}

/* Pushes the text of a file that is installed next to the folder of the plots. */
static void push_installed_file(lua_State *lua, const char *name)
{
    lua_pushfstring(lua, "%s/../%s", render_context_of(lua)->plots_folder, name);
    if (read_file(lua) != 1) {
        lua_pop(lua, 1);
        (void)raise_read_error(lua);
    }
}

static int read_template(lua_State *lua)
{
    push_installed_file(lua, "page.html.in");
    return 1;
}

/* Returns timeline.js, and the hash by which a Content-Security-Policy allows it. */
static int read_script(lua_State *lua)
{
    unsigned char digest[SHA256_DIGEST_LENGTH], base64[2 * SHA256_DIGEST_LENGTH];
    size_t length_bytes = 0;
    push_installed_file(lua, "timeline.js");
    const char *text = lua_tolstring(lua, -1, &length_bytes);
    if (SHA256((const unsigned char *)text, length_bytes, digest) == NULL) {
        return luaL_error(lua, "timeline.js could not be hashed");
    }
    (void)EVP_EncodeBlock(base64, digest, sizeof digest);
    lua_pushstring(lua, (const char *)base64);
    return 2;
}

static int write_file(lua_State *lua)
{
    const char *text = luaL_checkstring(lua, 2), *path = push_output_file_path(lua);
    FILE *file = fopen(path, "w");
    const bool is_written = file != NULL && fputs(text, file) >= 0;
    return file != NULL && fclose(file) == 0 && is_written ? 0 : raise_write_error(lua, path);
}

static int remove_file(lua_State *lua)
{
    (void)unlink(push_output_file_path(lua));
    return 0;
}

/* gnuplot runs with a fixed locale and without the user's settings. */
static int run_gnuplot(lua_State *lua)
{
    const char *text = luaL_checkstring(lua, 1);
    FILE *script = tmpfile();
    if (script == NULL) {
        return raise_write_error(lua, "plots: no temporary file");
    }
    if (fputs(text, script) < 0 || fseek(script, 0, SEEK_SET) != 0 ||
        lseek(fileno(script), 0, SEEK_SET) != 0) {
        (void)fclose(script);
        return raise_write_error(lua, "plots: the script could not be written");
    }
    /* gnuplot reads "-" with one system call for each byte, but buffers a named file. */
    const char *input = access("/proc/self/fd", X_OK) == 0 ? "/proc/self/fd/0" : "-";
    FILE *errors = tmpfile();
    const int status = process_run(&(struct process_spec){
        .arguments = (const char *const[]){"gnuplot", "-d", input, NULL},
        .environment = (const char *const[]){"LC_ALL=C", "GNUTERM=", "DISPLAY=", NULL},
        .folder = render_context_of(lua)->folder,
        .input = fileno(script),
        .output = PROCESS_DISCARD,
        .errors = errors != NULL ? fileno(errors) : PROCESS_DISCARD});
    (void)fclose(script);
    lua_pushinteger(lua, status >= 0 && WIFEXITED(status) ? WEXITSTATUS(status) : -1);
    char tail[1024] = "";
    if (errors != NULL) {
        if (fseek(errors, 1 - (long)sizeof tail, SEEK_END) != 0) {
            (void)fseek(errors, 0, SEEK_SET);
        }
        tail[fread(tail, 1, sizeof tail - 1, errors)] = '\0';
        (void)fclose(errors);
    }
    lua_pushstring(lua, tail);
    return 2;
}

static void call_report_function(lua_State *lua, void *context)
{
    static const luaL_Reg functions[] = {{"read", read_file},
                                         {"template", read_template},
                                         {"script", read_script},
                                         {"write", write_file},
                                         {"remove", remove_file},
                                         {"gnuplot", run_gnuplot},
                                         {"refuse", raise_read_error},
                                         {"split_record", report_csv_split_record},
                                         {NULL, NULL}};
    struct render_context *output = context;
    sim_lua_push_function(lua, output->module, output->function);
    sim_lua_push_json(lua, output->document);
    lua_newtable(lua);
    lua_pushlightuserdata(lua, output);
    luaL_setfuncs(lua, functions, 1);
    lua_pushstring(lua, output->folder);
    lua_setfield(lua, -2, "folder");
    /* The path must be absolute, because gnuplot runs in the output folder. */
    char *absolute = realpath(output->plots_folder, NULL);
    lua_pushstring(lua, absolute != NULL ? absolute : output->plots_folder);
    lua_setfield(lua, -2, "plots_folder");
    free(absolute);
    lua_call(lua, 2, 1);
    (void)snprintf(output->note, REPORT_NOTE_BYTES, "%s", luaL_optstring(lua, -1, ""));
}

int report_render(const char *module, const char *function, json_t *document, const char *folder,
                  const char *plots_folder, char note_out[REPORT_NOTE_BYTES])
{
    RP_ASSERT(json_is_object(document));
    struct render_context output = {module,   function,  folder,  plots_folder,
                                    document, REPORT_OK, note_out};
    struct sim_builder error = {0};
    if (sim_lua_run(call_report_function, &output, &error) != 0 && output.status == REPORT_OK) {
        (void)snprintf(note_out, REPORT_NOTE_BYTES, "%s", error.bytes); /* a bug in the module */
        output.status = REPORT_ERR_WRITE;
    }
    sim_builder_clear(&error);
    json_decref(document);
    return output.status;
}
