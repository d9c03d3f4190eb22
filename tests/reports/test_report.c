#include "reports/run/report.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "reports/run/read.h"
#include "tests/lib/test.h"

#define PLOTS REPLISIM_SOURCE_DIR "/reports/plots"

/* ---- Fixture: a folder of its own ------------------------------------------------------------ */

static char folder[64];

static void write_file(const char *name, const char *text, size_t length)
{
    char path[128];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *file = fopen(path, "w");
    ck_assert_ptr_nonnull(file);
    ck_assert_uint_eq(fwrite(text, 1, length, file), length);
    fclose(file);
}

static void write_text(const char *name, const char *text)
{
    write_file(name, text, strlen(text));
}

static bool has_file(const char *name)
{
    char path[128];
    struct stat about;
    snprintf(path, sizeof path, "%s/%s", folder, name);
    return stat(path, &about) == 0 && about.st_size > 0;
}

static char *page_text(void)
{
    char path[128], note[REPORT_NOTE_BYTES];
    size_t length = 0;
    snprintf(path, sizeof path, "%s/index.html", folder);
    return report_read_text(path, &length, note);
}

static void set_up(void)
{
    snprintf(folder, sizeof folder, "report-test.XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(folder));
}

static void tear_down(void)
{
    static const char *const names[] = {
        "result.json",      "lag.csv",       "staleness.csv", "lanes.csv",  "faults.csv",
        "staleness.svg",    "staleness.png", "stages.svg",    "stages.png", "distribution.svg",
        "distribution.png", "index.html",    "usage.csv"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        char path[128];
        snprintf(path, sizeof path, "%s/%s", folder, names[i]);
        unlink(path);
    }
    rmdir(folder);
}

static const char header[] = "node,path,committed_s,lag_s\n";

static bool has_gnuplot(void)
{
    return system("gnuplot --version >/dev/null 2>&1") == 0;
}

/* ---- Pages ----------------------------------------------------------------------------------- */

struct page_row {
    const char *name;
    const char *result, *lag;
    const char *shown, *hidden; /* what the page holds, and what it must not hold */
    bool is_plotted;
};

static const struct page_row page_rows[] = {
    {"an ordinary run",
     "{\"scenario\":\"pod-rotation\",\"seed\":42,\"verdict\":\"pass\",\"virtual_seconds\":61.25,"
     "\"params\":{\"readers\":3},\"repeat\":\"replisim run a.lua --seed 42\"}",
     "reader-1,db/a.parquet,1.5,0.004\nreader-2,db/a.parquet,1.5,0.02\n",
     "replisim run a.lua --seed 42", "Never arrived (", true},
    {"a run without files", "{\"verdict\":\"pass\"}", "", "No file had to be replicated", "<svg",
     false},
    {"a refill is no run without files",
     "{\"lag_parts\":[{\"window\":\"\",\"kind\":\"refill\",\"arrived\":2}],"
     "\"refill_seconds\":{\"arrived\":2,\"max\":30}}",
     "", "2 lost copies; the slowest refill took 30 s", "No file had", false},
    {"a lost buffer", "{\"writes\":{\"lost\":7},\"lost\":{\"count\":1}}", "",
     "7 acknowledged writes were lost from a buffer", "Lost files (", false},
    {"a time that is only a lower bound",
     "{\"outcome\":{\"max_s\":40,\"lost\":{},\"lower_bounds\":[\"max_s\",3]}}", "",
     "max at least 40 s", "0 lost", false},
    {"a result that does not record what clients saw", "{\"visible_seconds\":null}", "",
     "<h2>Replication</h2>", "What clients saw", false},
    {"a script in the name of a primary does not run",
     "{\"availability\":{\"primaries\":[{\"node\":\"<script>\"}]}}", "", "&lt;script&gt;",
     "<script", false},
    {"an empty object", "{}", "", "(no name)", "<svg", false},
    {"a copy that never arrived is listed by name", "{}", "reader-1,db/lost.parquet,3,\n",
     "db/<wbr>lost.parquet", "No file had", false},
    {"all lags are nothing", "{}", "reader-1,db/a,0,0\nreader-2,db/a,0,0.0\n", "<svg", "Never arr",
     true},
    {"lags of many sizes", "{}", "a,p,0,1e-9\nb,p,0,1e6\nc,p,1e6,3\n", "<svg", "Never arr", true},
    {"more nodes than curves", "{}",
     "a,p,0,1\nb,p,0,1\nc,p,0,1\nd,p,0,1\ne,p,0,1\nf,p,0,1\ng,p,0,1\nh,p,0,1\ni,p,0,1\n", "<svg",
     "Never arr", true},
    {"one of two nodes got nothing", "{}", "a,p,0,\nb,p,0,1\n", "<svg", "No file had", true},
    {"a script in a scenario's name does not run", "{\"scenario\":\"<script>alert(1)</script>\"}",
     "", "&lt;script&gt;", "<script", false},
    {"a script in a path does not run", "{}", "reader-1,<img src=x>&,3,\n",
     "&lt;img src=x&gt;&amp;", "<img", false},
    {"quotes of gnuplot do nothing in a name", "{\"scenario\":\"x'; system('touch pwned') #\"}",
     "a';`id`,p,0,1\n'b,p,0,1\n", "<svg", "No file had", true},
    {"a violation is shown with its place",
     "{\"violations\":[{\"property\":\"query-complete\",\"time_s\":12.5,\"node\":\"reader-2\","
     "\"place\":\"reader/walk-done\",\"detail\":\"2 < 3\"}]}",
     "", "2 &lt; 3", "Every property held", false},
    {"violations of another shape", "{\"violations\":[1,null,{\"property\":7},[]]}", "",
     "Violations (4)", "Every property", false},
    {"members of other kinds",
     "{\"scenario\":7,\"verdict\":[],\"params\":3,\"counters\":[1],\"metrics\":{\"a\":1},"
     "\"lag_seconds\":\"x\",\"reached\":{},\"repeat\":null,\"nodes\":\"many\"}",
     "", "(no name)", "<svg", false},
    {"the largest seed is shown in full", "{\"seed\":18446744073709551615}", "",
     "18446744073709551615", "1844674407370955200", false},
    {"fields in quotes", "{}", "\"a,\"\"b\"\"\",\"p\nq\",0,\r\n", "a,&quot;b&quot;", "No file had",
     false},
};

/* Whatever a well-formed file says, the page shows it, escaped, and plots follow the samples. */
TEST(page_shows_the_run, .end = ROWS(page_rows))
{
    const struct page_row *row = &page_rows[_i];
    char note[REPORT_NOTE_BYTES], lag[1024];
    bool is_plotted = row->is_plotted && has_gnuplot();
    write_text("result.json", row->result);
    snprintf(lag, sizeof lag, "%s%s", header, row->lag);
    write_text("lag.csv", lag);
    ck_assert_msg(report_run_write(folder, PLOTS, note) == 0, "%s: %s", row->name, note);
    char *page = page_text();
    ck_assert_ptr_nonnull(page);
    if (strcmp(row->shown, "<svg") != 0 || is_plotted) {
        ck_assert_msg(strstr(page, row->shown) != NULL, "%s (%d): no %s", row->name, _i,
                      row->shown);
    }
    ck_assert_msg(strstr(page, row->hidden) == NULL, "%s (%d): %s", row->name, _i, row->hidden);
    ck_assert_msg(has_file("distribution.svg") == is_plotted &&
                      has_file("distribution.png") == is_plotted && !has_file("staleness.svg"),
                  "%s (%d): plots; %s", row->name, _i, note);
    ck_assert_msg(!is_plotted || note[0] == '\0', "%s (%d): %s", row->name, _i, note);
    ck_assert_int_ne(access("pwned", F_OK), 0);
    free(page);
}

/* A version that was replaced before it arrived is no loss; one that is missing is, also of a file from before the
 * story. */
TEST(copy_that_was_replaced_is_not_missing)
{
    char note[REPORT_NOTE_BYTES];
    write_text("result.json", "{}");
    write_text("lag.csv", "node,path,committed_s,lag_s,from_s,kind,end\n"
                          "a,old,1,,1,lag,superseded\na,gone,-2,,3,fill,missing\n");
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    char *page = page_text();
    ck_assert_ptr_nonnull(strstr(page, "Never arrived (1)"));
    ck_assert_ptr_nonnull(strstr(page, "gone"));
    free(page);
}

/* The page is one file: it fetches nothing and runs nothing. */
TEST(page_stands_alone)
{
    char note[REPORT_NOTE_BYTES];
    write_text("result.json", "{}");
    write_text("lag.csv", header);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    char *page = page_text();
    static const char *const words[] = {"<script", "<link", " src=", "@import", "@BODY", "@TITLE"};
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        ck_assert_msg(strstr(page, words[i]) == NULL, "the page holds %s", words[i]);
    }
    free(page);
}

/* A machine without gnuplot gets the page, and one line that says what is missing. */
TEST(missing_gnuplot_is_one_line)
{
    char note[REPORT_NOTE_BYTES];
    write_text("result.json", "{}");
    write_text("lag.csv", "node,path,committed_s,lag_s\na,p,0,1\n");
    setenv("PATH", "/nonexistent", 1);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    ck_assert_str_eq(note, "gnuplot is not installed: the report has no plots");
    ck_assert(!has_file("distribution.svg"));
    char *page = page_text();
    ck_assert_ptr_nonnull(strstr(page, "gnuplot is not installed"));
    free(page);
}

/* ---- Staleness ------------------------------------------------------------------------------- */

static const struct {
    const char *name, *staleness, *shown;
} answer_rows[] = {
    {"nobody was behind", "\"a\":{\"behind\":0,\"ready_max\":0.9}",
     "No node reported ready while more than 1 s behind."},
    {"one was", "\"a\":{\"behind\":0,\"ready_max\":0.9},\"b<\":{\"behind\":0.5,\"ready_max\":1.5}",
     "1 of 2 nodes reported ready while more than 1 s behind, b&lt; by up to 1.5 s."},
    {"many were",
     "\"a\":{\"behind\":3,\"ready_max\":1.2},\"b\":{\"behind\":2,\"ready_max\":300},\"c\":{"
     "\"behind\":0}",
     "2 of 3 nodes reported ready while more than 1 s behind, b by up to 5 min 00 s."},
    {"one for days", "\"a\":{\"behind\":3,\"ready_max\":190000}", "by up to 2 days 4 h"},
};

/* The first sentence answers the first question. */
TEST(page_says_who_was_behind, .end = ROWS(answer_rows))
{
    char result[1024], note[REPORT_NOTE_BYTES];
    snprintf(result, sizeof result, "{\"staleness\":{%s}}", answer_rows[_i].staleness);
    write_text("result.json", result);
    write_text("lag.csv", header);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    char *page = page_text();
    ck_assert_msg(strstr(page, answer_rows[_i].shown) != NULL, "%s: %s", answer_rows[_i].name,
                  strstr(page, "class=\"answer\""));
    free(page);
}

/* Curves and lanes of so many nodes; the last one alone is behind. */
static void write_nodes(int count)
{
    char *corners = NULL, *lanes = NULL;
    size_t length = 0;
    FILE *file = open_memstream(&corners, &length);
    fputs("node,time_s,staleness_s\n", file);
    for (int node = 1; node <= count; node++) {
        fprintf(file, "node-%d,0,0\nnode-%d,8,%g\nnode-%d,8,0\nnode-%d,9,0\n", node, node,
                node == count ? 8 : 0.5, node, node);
    }
    fclose(file);
    write_text("staleness.csv", corners);
    file = open_memstream(&lanes, &length);
    fputs("node,from_s,to_s,state\n", file);
    for (int node = 1; node <= count; node++) {
        fprintf(file, "node-%d,0,1,%s\nnode-%d,1,9,ready\n", node,
                node == count ? "behind" : "down", node);
    }
    fclose(file);
    write_text("lanes.csv", lanes);
    free(corners);
    free(lanes);
}

/* Few nodes have a lane each; of many the most remarkable ones have, whatever their place. */
TEST(stalest_nodes_are_drawn, .end = 3)
{
    static const struct {
        int count;
        const char *drawn, *left_out;
    } rows[] = {{1, ">node-1<", "other nodes"},
                {12, ">node-12<", "other nodes"},
                {30, ">22 other nodes<", ">node-9<"}};
    char note[REPORT_NOTE_BYTES], last[32];
    if (!has_gnuplot()) {
        return;
    }
    write_text("result.json", "{\"staleness\":{\"node-0\":{}}}");
    write_text("lag.csv", header);
    write_nodes(rows[_i].count);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    ck_assert_str_eq(note, "");
    ck_assert(has_file("staleness.svg") && has_file("staleness.png"));
    char *page = page_text();
    snprintf(last, sizeof last, ">node-%d<", rows[_i].count);
    ck_assert_ptr_nonnull(strstr(page, last));
    ck_assert_ptr_nonnull(strstr(page, rows[_i].drawn));
    ck_assert_ptr_null(strstr(page, rows[_i].left_out));
    free(page);
}

static const struct {
    const char *faults, *shown;
} fault_rows[] = {
    {"disk,node-1,,1,2\ndisk,node-1,,3,4\n", ">disk of node-1<"},
    {"disk,node-1,,1,2\nclock,node-2,+5s,1,2\n", "&quot;clock of node-2: +5s&quot;"},
    {"partition,,a|b,1,2\n", ">partition<"},
    {"disk,\"é \"\" 5% \\n `x`\",,1,2\n", ">disk of é &quot; 5% \\n `x`<"},
    {"disk,a-node-whose-name-needs-more-room,,1,2\n", ">disk of a-node-..needs-more-room<"},
};

TEST(bar_names_the_faults, .end = ROWS(fault_rows))
{
    char note[REPORT_NOTE_BYTES], faults[256];
    if (!has_gnuplot()) {
        return;
    }
    write_text("result.json", "{\"staleness\":{\"node-0\":{}}}");
    write_text("lag.csv", header);
    write_nodes(2);
    snprintf(faults, sizeof faults, "fault,node,detail,from_s,to_s\n%s", fault_rows[_i].faults);
    write_text("faults.csv", faults);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    char *page = page_text();
    ck_assert_msg(strstr(page, fault_rows[_i].shown) != NULL, "no %s", fault_rows[_i].shown);
    free(page);
}

TEST(a_full_disk_is_named_as_the_cause)
{
    char note[REPORT_NOTE_BYTES];
    write_text("result.json",
               "{\"slow_copies\":[{\"last_code\":\"sink\"},{\"last_code\":\"not_found\"}]}");
    write_text("lag.csv", header);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    char *page = page_text();
    ck_assert_ptr_nonnull(strstr(page, "<code>own disk</code>"));
    ck_assert_ptr_nonnull(strstr(page, "<code>not_found</code>"));
    free(page);
}

/* Any member of a result may have any type. */
TEST(members_of_the_wrong_type_read_as_defaults)
{
    char note[REPORT_NOTE_BYTES];
    write_text("result.json",
               "{\"scenario\":7,\"nodes\":\"3\",\"violations\":[null,\"x\"],"
               "\"lost\":{\"count\":1,\"files\":{}},\"counters\":[1],\"arguments\":{\"text\":1}}");
    write_text("lag.csv", header);
    ck_assert_msg(report_run_write(folder, PLOTS, note) == 0, "%s", note);
    char *page = page_text();
    ck_assert_ptr_nonnull(strstr(page, "</span> (no name)</h1>"));
    ck_assert_ptr_nonnull(strstr(page, "<dt>nodes</dt><dd>0</dd>"));
    ck_assert_ptr_nonnull(strstr(page, "<h2>Violations (2)</h2>"));
    ck_assert_ptr_nonnull(strstr(page, "The first 0 of 1 lost files."));
    free(page);
}

/* What a plot says of a node, it says in one colour. */
TEST(node_has_one_colour, .end = 2)
{
    static const char colour[] = "<path stroke='rgb(";
    char note[REPORT_NOTE_BYTES], path[128];
    size_t length = 0;
    if (!has_gnuplot()) {
        return;
    }
    write_text("result.json", "{}");
    write_text("lag.csv", "node,path,committed_s,lag_s\nnode-1,p,0,0.5\nnode-2,p,0,8\n");
    write_nodes(2 + _i); /* The last node is the stalest. */
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    snprintf(path, sizeof path, "%s/distribution.svg", folder);
    char *plot = report_read_text(path, &length, note);
    const char *name = strstr(plot, "<text>node-2<");
    ck_assert_ptr_nonnull(name);
    const char *stroke = strstr(name, colour);
    ck_assert_ptr_nonnull(stroke);
    ck_assert_msg(strncmp(stroke + strlen(colour), "163, 112,  92)", 14) == 0, "%.40s", stroke);
    free(plot);
}

/* Texts in the middle of a tic reach to both sides of it. */
static void check_labels_fit(const char *name)
{
    char path[128], note[REPORT_NOTE_BYTES];
    size_t length = 0, label_count = 0;
    double width = 0, x = 0, font = 0;
    snprintf(path, sizeof path, "%s/%s.svg", folder, name);
    char *plot = report_read_text(path, &length, note);
    ck_assert_int_eq(sscanf(strstr(plot, "viewBox="), "viewBox=\"0 0 %lf", &width), 1);
    for (const char *at = plot; (at = strstr(at, "<g transform=\"translate(")) != NULL; at += 1) {
        const char *text = strstr(at, "<text>"), *tag_end = strchr(at, '>');
        const char *middle = strstr(at, "text-anchor=\"middle\"");
        if (middle != NULL && middle < tag_end) {
            ck_assert_int_eq(sscanf(at, "<g transform=\"translate(%lf", &x), 1);
            ck_assert_int_eq(sscanf(strstr(at, "font-size="), "font-size=\"%lf", &font), 1);
            size_t letters = strcspn(text + 6, "<");
            ck_assert_msg(x + 0.33 * font * (double)letters <= width, "%s: %.*s is cut", name,
                          (int)letters, text + 6);
            label_count += 1;
        }
    }
    ck_assert_uint_gt(label_count, 0);
    free(plot);
}

TEST(labels_fit_at_the_right_edge)
{
    char note[REPORT_NOTE_BYTES];
    if (!has_gnuplot()) {
        return;
    }
    write_text("result.json", "{}");
    write_text("lag.csv", "node,path,committed_s,lag_s,from_s,kind,end,down,unheard,queued,failed,"
                          "transfer,verify\nnode-1,p,0,800,0,lag,arrived,800,0,0,0,0,0\n");
    write_nodes(2);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    ck_assert_str_eq(note, "");
    check_labels_fit("distribution");
    check_labels_fit("staleness");
}

/* Who lost files reads of that first: which, when, where and why. */
TEST(loss_comes_first)
{
    char note[REPORT_NOTE_BYTES];
    write_text(
        "result.json",
        "{\"staleness\":{\"a\":{\"behind\":3,\"ready_max\":4}},\"lost\":{\"count\":2,\"files\":"
        "[{\"path\":\"db/<a>\",\"time_s\":5.0834,\"node\":\"w\",\"reason\":\"w was killed\"},"
        "{\"path\":\"db/b\",\"time_s\":6,\"node\":\"w\",\"reason\":\"likewise\"}]}}");
    write_text("lag.csv", header);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), 0);
    char *page = page_text();
    const char *loss = strstr(page, "Lost files (2)");
    const char *first =
        strstr(page, "The first was <code>db/&lt;a&gt;</code>, at 5.083 s: w was killed.");
    const char *lateness = strstr(page, "reported ready while");
    ck_assert(loss != NULL && first != NULL && lateness != NULL);
    ck_assert(loss < first && first < lateness);
    free(page);
}

/* Results that the first release stored make their page in every later one. */
TEST(stored_result_of_the_first_release_makes_its_page)
{
    static const char *const names[] = {"result.json", "lag.csv"};
    char note[REPORT_NOTE_BYTES];
    for (size_t i = 0; i < 2; i++) {
        char path[512];
        size_t length = 0;
        snprintf(path, sizeof path, "%s/tests/data/stored/%s", REPLISIM_SOURCE_DIR, names[i]);
        char *text = report_read_text(path, &length, note);
        ck_assert_msg(text != NULL, "%s", note);
        write_file(names[i], text, length);
        free(text);
    }
    ck_assert_msg(report_run_write(folder, PLOTS, note) == 0, "%s", note);
    char *page = page_text();
    ck_assert_ptr_nonnull(page);
    static const char *const shown[] = {"stored-trouble", "scenario-check", "chance had it so",
                                        "replisim run trouble.lua --seed 3"};
    for (size_t i = 0; i < sizeof shown / sizeof shown[0]; i++) {
        ck_assert_msg(strstr(page, shown[i]) != NULL, "the page lacks %s", shown[i]);
    }
    free(page);
}

/* ---- Stages ---------------------------------------------------------------------------------- */

#define STAGE_HEADER                                                                               \
    "node,path,committed_s,lag_s,from_s,kind,end,down,unheard,queued,failed,transfer,verify\n"

/* Shares of the fast half and of the others; what was owed no more is neither late nor missing. */
TEST(page_says_where_the_time_went)
{
    char note[REPORT_NOTE_BYTES];
    write_text("result.json", "{}");
    write_text("lag.csv", STAGE_HEADER "a,p,0,1,0,lag,arrived,0,0.25,0,0,0.75,0\n"
                                       "a,q,0,4,0,lag,after_story,3,0,0,0,1,0\n"
                                       "a,r,0,,0,lag,superseded,,,,,,\n"
                                       "a,s,0,,0,lag,retired,,,,,,\n");
    ck_assert_msg(report_run_write(folder, PLOTS, note) == 0, "%s", note);
    char *page = page_text();
    static const char *const shown[] = {
        ">fastest half</th><td class=\"number\">1 s</td><td class=\"number\">0 %</td><td "
        "class=\"number\">25 %</td>",
        ">slowest half</th><td class=\"number\">4 s</td><td class=\"number\">75 %</td>"};
    for (size_t i = 0; i < 2; i++) {
        ck_assert_msg(strstr(page, shown[i]) != NULL, "no %s", shown[i]);
    }
    ck_assert_ptr_null(strstr(page, "slowest 1 %"));
    ck_assert_ptr_null(strstr(page, "Never arrived ("));
    ck_assert(has_file("stages.svg") == has_gnuplot());
    free(page);
}

/* ---- Hostile input --------------------------------------------------------------------------- */

struct bad_row {
    const char *name;
    const char *result; /* NULL: absent */
    const char *lag;    /* NULL: absent */
    const char *said;   /* part of the note */
};

static const struct bad_row bad_rows[] = {
    {"no result", NULL, "", "result.json"},
    {"an empty result", "", "", "result.json:1"},
    {"a cut result", "{\"scenario\":\"a\"", "", "result.json:1"},
    {"an error on line 2", "{\n\"scenario\":a}", "", "result.json:2"},
    {"a list", "[]", "", "not a JSON object"},
    {"no UTF-8", "{\"scenario\":\"\xff\"}", "", "result.json:1"},
    {"of a later version", "{\"version\":3}", "", "has version 3"},
    {"no lag", "{}", NULL, "lag.csv"},
    {"an empty lag", "{}", "", "row 1 is malformed"},
    {"no column of lags", "{}", "node,path,committed_s\n", "row 1 is malformed"},
    {"a column twice in place of another", "{}", "node,path,lag_s,lag_s\na,p,1,2\n",
     "row 1 is malformed"},
    {"a row of three", "{}", "node,path,committed_s,lag_s\na,p,1\n", "row 2 is malformed"},
    {"a row of five", "{}", "node,path,committed_s,lag_s\na,p,1,2,3\n", "row 2 is malformed"},
    {"a quote that does not end", "{}", "node,path,committed_s,lag_s\na,\"p,1,2\n",
     "row 2 is malformed"},
    {"a quote inside", "{}", "node,path,committed_s,lag_s\na,p\"q,1,2\n", "row 2 is malformed"},
    {"text behind a quote", "{}", "node,path,committed_s,lag_s\na,\"p\"q,1,2\n",
     "row 2 is malformed"},
    {"a word for a number", "{}", "node,path,committed_s,lag_s\na,p,1,2\na,p,nan,2\n",
     "row 3 is malformed"},
    {"infinity", "{}", "node,path,committed_s,lag_s\na,p,1,1e999\n", "row 2 is malformed"},
    {"a negative lag", "{}", "node,path,committed_s,lag_s\na,p,1,-2\n", "row 2 is malformed"},
    {"no commit", "{}", "node,path,committed_s,lag_s\na,p,,2\n", "row 2 is malformed"},
    {"no stage of one that arrived", "{}", "node,path,committed_s,lag_s,verify\na,p,0,2,\n",
     "row 2 is malformed"},
};

/* A malformed file is one error with its name and place, and no page is written. */
TEST(malformed_file_is_named, .end = ROWS(bad_rows))
{
    const struct bad_row *row = &bad_rows[_i];
    char note[REPORT_NOTE_BYTES];
    if (row->result != NULL) {
        write_text("result.json", row->result);
    }
    if (row->lag != NULL) {
        write_text("lag.csv", row->lag);
    }
    ck_assert_msg(report_run_write(folder, PLOTS, note) == REPORT_ERR_READ, "%s (%d)", row->name,
                  _i);
    ck_assert_msg(strstr(note, row->said) != NULL, "%s (%d): %s", row->name, _i, note);
    ck_assert(!has_file("index.html"));
}

static const struct {
    const char *file, *text, *said;
} bad_staleness_rows[] = {
    {"staleness.csv", "node,time_s\n", "staleness.csv: row 1"},
    {"staleness.csv", "node,time_s,staleness_s\na,1,2\na,2,-1\n", "staleness.csv: row 3"},
    {"lanes.csv", "node,from_s,to_s,state\na,1,2,asleep\n", "lanes.csv: row 2"},
    {"lanes.csv", "node,from_s,to_s,state\na,2,1,ready\n", "lanes.csv: row 2"},
    {"faults.csv", "fault,node,detail,from_s,to_s\ndisk,a,,2,\n", "faults.csv: row 2"},
    {"usage.csv", "measure,kind,name,from_s,to_s,value\nneeded,,,0,1,x\n", "usage.csv: row 2"},
    {"usage.csv", "measure,kind,name,from_s,to_s,value\ncopied,,,0,1,1e308\n", "usage.csv: row 2"},
};

TEST(malformed_staleness_is_named, .end = ROWS(bad_staleness_rows))
{
    char note[REPORT_NOTE_BYTES];
    write_text("result.json", "{}");
    write_text("lag.csv", header);
    write_text(bad_staleness_rows[_i].file, bad_staleness_rows[_i].text);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), REPORT_ERR_READ);
    ck_assert_msg(strstr(note, bad_staleness_rows[_i].said) != NULL, "%s", note);
}

TEST(a_missing_template_and_a_failed_write_are_named)
{
    char note[REPORT_NOTE_BYTES], page[128];
    write_text("result.json", "{}");
    write_text("lag.csv", header);
    ck_assert_int_eq(report_run_write(folder, "nowhere", note), REPORT_ERR_READ);
    ck_assert_msg(strstr(note, "nowhere/../page.html.in: ") == note, "%s", note);
    snprintf(page, sizeof page, "%s/index.html", folder);
    ck_assert_int_eq(mkdir(page, 0700), 0);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), REPORT_ERR_WRITE);
    ck_assert_msg(strstr(note, page) == note, "%s", note);
    ck_assert_int_eq(rmdir(page), 0);
}

/* What lies behind a NUL byte is not dropped in silence. */
TEST(nul_byte_is_malformed)
{
    char note[REPORT_NOTE_BYTES];
    static const char lag[] = "node,path,committed_s,lag_s\na,p,1,2\n\0a,p,1,2\n";
    write_text("result.json", "{}");
    write_file("lag.csv", lag, sizeof lag - 1);
    ck_assert_int_eq(report_run_write(folder, PLOTS, note), REPORT_ERR_READ);
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
