#include "sim/base/process/spawn.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/process/temporary.h"
#include "tests/lib/test.h"

static char output[256];

/* Runs the program, stores what it printed in `output`, and returns its exit code. */
static int run_and_capture_output(struct process_spec spec)
{
    FILE *file = tmpfile();
    ck_assert_ptr_nonnull(file);
    spec.output = spec.output == PROCESS_DISCARD ? PROCESS_DISCARD : fileno(file);
    spec.errors = fileno(file);
    const int status = process_run(&spec);
    ck_assert(status >= 0 && WIFEXITED(status));
    ck_assert_int_eq(fseek(file, 0, SEEK_SET), 0);
    output[fread(output, 1, sizeof output - 1, file)] = '\0';
    (void)fclose(file);
    return WEXITSTATUS(status);
}

TEST(child_gets_its_folder_and_streams)
{
    const char *const arguments[] = {"sh", "-c", "echo hidden; pwd >&2; exit 5", NULL};
    ck_assert_int_eq(run_and_capture_output((struct process_spec){
                         .arguments = arguments, .folder = "/", .output = PROCESS_DISCARD}),
                     5);
    ck_assert_str_eq(output, "/\n");
}

TEST(variables_are_set_removed_and_inherited)
{
    const char *const names[] = {"T_SET", "T_GONE", "T_GONE_NOT", "U_ONE", "U_TWO"};
    for (int row = 0; row < ROWS(names); row += 1) {
        ck_assert_int_eq(setenv(names[row], "old", 1), 0);
    }
    const char *const arguments[] = {
        "sh", "-c", "echo $T_SET ${T_GONE-none} $T_GONE_NOT ${U_ONE-none} $U_TWO", NULL};
    const char *const changes[] = {"T_SET=new", "T_GONE=", "U_", "U_TWO=new", NULL};
    ck_assert_int_eq(run_and_capture_output(
                         (struct process_spec){.arguments = arguments, .environment = changes}),
                     0);
    ck_assert_str_eq(output, "new none old none new\n");
}

TEST(failure_to_start_shows_in_the_exit_code)
{
    const char *const arguments[] = {"/nonexistent/program", NULL};
    struct process_spec spec = {.arguments = arguments};
    ck_assert_int_eq(run_and_capture_output(spec), PROCESS_EXIT_EXEC_FAILED);
    ck_assert_str_eq(output, "");
    spec.prints_exec_error = true;
    ck_assert_int_eq(run_and_capture_output(spec), PROCESS_EXIT_EXEC_FAILED);
    ck_assert_str_eq(output, "No such file or directory\n");
    spec.folder = "/nonexistent";
    ck_assert_int_eq(run_and_capture_output(spec), PROCESS_EXIT_SETUP_FAILED);
}

TEST(temporary_files_are_removed_when_memory_runs_out)
{
    char folder[] = "/tmp/replisim-test-XXXXXX";
    ck_assert_ptr_nonnull(mkdtemp(folder));
    ck_assert_int_eq(chdir(folder), 0);
    char parents[] = "parents-XXXXXX";
    ck_assert_int_eq(close(process_temporary_file(parents)), 0);
    const pid_t child = fork();
    if (child == 0) {
        char file[] = "file-XXXXXX", kept[] = "kept-XXXXXX", tree[] = "tree-XXXXXX";
        bool is_made = process_temporary_file(file) >= 0 && process_temporary_file(kept) >= 0 &&
                       process_temporary_folder(tree);
        process_temporary_forget(kept);
        /* The link must be removed, and its target folder must stay. */
        is_made = is_made && chdir(tree) == 0 && mkdir("inner", 0700) == 0 &&
                  creat("inner/file", 0600) >= 0 && symlink(folder, "inner/link") == 0 &&
                  chdir(folder) == 0 && symlink(kept, "kept") == 0;
        if (is_made) {
            sim_out_of_memory();
        }
        _exit(0);
    }
    int status = 0;
    char kept[sizeof "kept-XXXXXX"] = "";
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    ck_assert_int_eq(WEXITSTATUS(status), SIM_OUT_OF_MEMORY_EXIT_CODE);
    ck_assert_int_eq(readlink("kept", kept, sizeof kept - 1), sizeof kept - 1);
    ck_assert_int_eq(unlink(parents), 0);
    ck_assert_int_eq(unlink(kept), 0);
    ck_assert_int_eq(unlink("kept"), 0);
    ck_assert_int_eq(rmdir(folder), 0);
}

/* Permissions do not bind root, so the test gives up its rights. */
TEST(read_only_folders_are_removed)
{
    char tree[] = "/tmp/replisim-read-only-XXXXXX";
    ck_assert(geteuid() != 0 || seteuid(65534) == 0);
    ck_assert(process_temporary_folder(tree));
    ck_assert(chdir(tree) == 0 && mkdir("inner", 0700) == 0 && mkdir("inner/last", 0) == 0);
    ck_assert(chmod("inner", 0500) == 0 && chdir("/") == 0);
    process_temporary_remove(tree);
    ck_assert(seteuid(getuid()) == 0);
    ck_assert_int_ne(access(tree, F_OK), 0);
}
