#include "reports/run/spacetime.h"

#include <stdlib.h>
#include <string.h>

#define AXIS_WIDTH   96.0
#define MARGIN       16.0
#define WIDTH_MIN    760.0
#define COLUMN_MIN   78.0
#define COLUMN_MAX   260.0
#define HEAD_HEIGHT  48.0
#define ROW_HEIGHT   21.0 /* below a row whose words are in the way */
#define TIME_HEIGHT  14.0 /* below one that leaves room: enough for a time at the left */
#define STEP_HEIGHT  9.0  /* the same of a row without words */
#define QUIET_HEIGHT 44.0
#define LETTER_WIDTH 6.4
#define BOLD_WIDTH   7.0
#define LINE_HEIGHT  16.0
#define LANE_WIDTH   7.0 /* of bands that overlap */

enum sort { ARROW_SENT, ARROW_ARRIVED, POINT, BAND_BEGIN, BAND_END, VIOLATION };

/* A moment that is drawn, and where. */
struct row {
    double time_s, y;
    double left, right; /* that its words take; equal: none */
    enum sort sort;
    size_t index;
    bool is_left; /* they end at `right`, else begin at `left` */
    bool is_quiet_before;
};

struct drawing {
    const struct spacetime *diagram;
    struct row *rows; /* owned; in the order of time */
    size_t row_count;
    double width, column_width, height;
    FILE *file;
};

void spacetime_write_text(const char *text, FILE *file)
{
    for (; *text != '\0'; text += 1) {
        switch (*text) {
        case '&': (void)fputs("&amp;", file); break;
        case '<': (void)fputs("&lt;", file); break;
        case '>': (void)fputs("&gt;", file); break;
        case '"': (void)fputs("&quot;", file); break;
        case '\'': (void)fputs("&#39;", file); break;
        default:
            if ((unsigned char)*text < ' ' && *text != '\n' && *text != '\t') {
                (void)fputs("\xEF\xBF\xBD", file);
            } else {
                (void)fputc(*text, file);
            }
        }
    }
}

/* ---- Places ----------------------------------------------------------------------------------- */

static double column_x(const struct drawing *drawing, size_t column)
{
    return AXIS_WIDTH + drawing->column_width * ((double)column + 0.5);
}

static size_t letters_in(const char *text)
{
    size_t count = 0;
    for (; *text != '\0'; text += 1) {
        count += ((unsigned char)*text & 0xC0) != 0x80;
    }
    return count;
}

/* Words stand to the right of `x`, or to the left when there is no room or `is_left` asks for it; what fits on
 * neither side ends at the margin. */
static void place_words(const struct drawing *drawing, struct row *row, double x, const char *text,
                        bool is_left)
{
    double width = (double)letters_in(text) * LETTER_WIDTH + 14;
    bool fits_right = x + width <= drawing->width - MARGIN;
    bool fits_left = x - width >= AXIS_WIDTH;
    if (!fits_right && !fits_left) {
        double left = drawing->width - MARGIN - width;
        x = left > AXIS_WIDTH ? left : AXIS_WIDTH;
    }
    row->is_left = fits_left && (is_left || !fits_right);
    row->left = row->is_left ? x - width : x;
    row->right = row->is_left ? x : x + width;
}

/* What was violated may take several lines: the length of the first, which ends between two words if it can. */
static size_t line_length(const struct drawing *drawing, const char *text)
{
    size_t letter_max = (size_t)((drawing->width - AXIS_WIDTH - MARGIN) / BOLD_WIDTH);
    size_t letter_count = 0, space = 0, at = 0;
    for (; text[at] != '\0'; at += 1) {
        letter_count += ((unsigned char)text[at] & 0xC0) != 0x80;
        if (letter_count > letter_max) {
            return space > 0 ? space : at;
        }
        space = text[at] == ' ' ? at : space;
    }
    return at;
}

static const char *next_line(const char *text, size_t length)
{
    return text + length + (text[length] == ' ');
}

static const char *words_of(const struct spacetime *diagram, const struct row *row)
{
    switch (row->sort) {
    case ARROW_SENT: return diagram->arrows[row->index].label;
    case POINT: return diagram->points[row->index].label;
    case BAND_BEGIN: return diagram->bands[row->index].label;
    case VIOLATION: /* has the whole width, below its line */
    case ARROW_ARRIVED:
    case BAND_END: break;
    }
    return "";
}

static double x_of(const struct drawing *drawing, const struct row *row)
{
    const struct spacetime *diagram = drawing->diagram;
    switch (row->sort) {
    case ARROW_SENT: return column_x(drawing, diagram->arrows[row->index].from);
    case ARROW_ARRIVED: return column_x(drawing, diagram->arrows[row->index].to);
    case POINT:
        return diagram->points[row->index].column == SPACETIME_NO_COLUMN
                   ? AXIS_WIDTH
                   : column_x(drawing, diagram->points[row->index].column);
    case BAND_BEGIN:
    case BAND_END: return column_x(drawing, diagram->bands[row->index].column);
    case VIOLATION: break;
    }
    return diagram->violated_column == SPACETIME_NO_COLUMN
               ? AXIS_WIDTH
               : column_x(drawing, diagram->violated_column);
}

static bool is_arrow_left(const struct spacetime *diagram, const struct row *row)
{
    return row->sort == ARROW_SENT &&
           diagram->arrows[row->index].to < diagram->arrows[row->index].from;
}

/* ---- Rows ------------------------------------------------------------------------------------- */

static void add_row(struct drawing *drawing, double time_s, enum sort sort, size_t index)
{
    drawing->rows[drawing->row_count++] =
        (struct row){.time_s = time_s, .sort = sort, .index = index};
}

static int order_of_rows(const void *left_pointer, const void *right_pointer)
{
    const struct row *left = left_pointer, *right = right_pointer;
    if (left->time_s != right->time_s) {
        return left->time_s < right->time_s ? -1 : 1;
    }
    if ((left->sort == VIOLATION) != (right->sort == VIOLATION)) {
        return left->sort == VIOLATION ? 1 : -1; /* it is what came of the others */
    }
    if ((left->sort == BAND_BEGIN) != (right->sort == BAND_BEGIN)) {
        return left->sort == BAND_BEGIN ? -1 : 1; /* a fault comes before what it does */
    }
    if (left->index != right->index) {
        return left->index < right->index ? -1 : 1;
    }
    return (left->sort > right->sort) - (left->sort < right->sort);
}

static void add_rows(struct drawing *drawing)
{
    const struct spacetime *diagram = drawing->diagram;
    add_row(drawing, diagram->violated_s, VIOLATION, 0);
    for (size_t index = 0; index < diagram->arrow_count; index += 1) {
        add_row(drawing, diagram->arrows[index].sent_s, ARROW_SENT, index);
        if (!diagram->arrows[index].is_lost) {
            add_row(drawing, diagram->arrows[index].arrived_s, ARROW_ARRIVED, index);
        }
    }
    for (size_t index = 0; index < diagram->point_count; index += 1) {
        add_row(drawing, diagram->points[index].time_s, POINT, index);
    }
    for (size_t index = 0; index < diagram->band_count; index += 1) {
        add_row(drawing, diagram->bands[index].begin_s, BAND_BEGIN, index);
        if (diagram->bands[index].end_s <= diagram->violated_s) {
            add_row(drawing, diagram->bands[index].end_s, BAND_END, index);
        }
    }
    qsort(drawing->rows, drawing->row_count, sizeof *drawing->rows, order_of_rows);
}

static int order_of_numbers(const void *left_pointer, const void *right_pointer)
{
    double left = *(const double *)left_pointer, right = *(const double *)right_pointer;
    return (left > right) - (left < right);
}

/* From this length on a stretch without a row is quiet: many times the usual one, and no small part of all. */
static double quiet_from(const struct drawing *drawing)
{
    double *gaps = malloc(drawing->row_count * sizeof *gaps), usual_s = 0;
    size_t count = 0;
    if (gaps == NULL) {
        return 1;
    }
    for (size_t at = 1; at < drawing->row_count; at += 1) {
        double gap_s = drawing->rows[at].time_s - drawing->rows[at - 1].time_s;
        gaps[count] = gap_s;
        count += gap_s > 0;
    }
    if (count > 0) {
        qsort(gaps, count, sizeof *gaps, order_of_numbers);
        usual_s = gaps[count / 2];
    }
    free(gaps);
    double part_s = (drawing->rows[drawing->row_count - 1].time_s - drawing->rows[0].time_s) / 100;
    return usual_s * 20 > part_s ? usual_s * 20 : part_s;
}

/* Do its words touch those of a row that is still near? */
static bool is_in_the_way(const struct drawing *drawing, size_t at, double y)
{
    const struct row *row = &drawing->rows[at];
    for (size_t before = at; before > 0; before -= 1) {
        const struct row *other = &drawing->rows[before - 1];
        if (y - other->y >= ROW_HEIGHT) {
            return false;
        }
        if (row->right > row->left && other->right > other->left && row->left < other->right &&
            other->left < row->right) {
            return true;
        }
    }
    return false;
}

/* Of its lines but the first. */
static double violation_height(const struct drawing *drawing)
{
    const char *text = drawing->diagram->violation;
    double height = -LINE_HEIGHT;
    do {
        text = next_line(text, line_length(drawing, text));
        height += LINE_HEIGHT;
    } while (*text != '\0');
    return height;
}

static void place_rows(struct drawing *drawing)
{
    double quiet_s = quiet_from(drawing), y = HEAD_HEIGHT + ROW_HEIGHT;
    for (size_t at = 0; at < drawing->row_count; at += 1) {
        struct row *row = &drawing->rows[at];
        double since_s = at == 0 ? 0 : row->time_s - drawing->rows[at - 1].time_s;
        const char *words = words_of(drawing->diagram, row);
        if (words[0] != '\0') {
            place_words(drawing, row, x_of(drawing, row), words,
                        is_arrow_left(drawing->diagram, row));
        }
        row->is_quiet_before = since_s >= quiet_s;
        double step = words[0] != '\0' ? TIME_HEIGHT : STEP_HEIGHT;
        y += row->is_quiet_before ? QUIET_HEIGHT : since_s > 0 ? step : 0;
        while (is_in_the_way(drawing, at, y)) {
            y += 3;
        }
        y += row->sort == VIOLATION ? ROW_HEIGHT : 0;
        row->y = y;
        y += row->sort == VIOLATION ? violation_height(drawing) : 0;
    }
    drawing->height = y + 3 * ROW_HEIGHT;
}

static double y_of(const struct drawing *drawing, enum sort sort, size_t index, double otherwise)
{
    for (size_t at = 0; at < drawing->row_count; at += 1) {
        if (drawing->rows[at].sort == sort && drawing->rows[at].index == index) {
            return drawing->rows[at].y;
        }
    }
    return otherwise;
}

/* ---- Parts ------------------------------------------------------------------------------------ */

static void write_words(const struct drawing *drawing, double x, double y, bool is_left,
                        const char *class_name, const char *text)
{
    (void)fprintf(drawing->file, "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\"%s>", class_name,
                  is_left ? x - 9 : x + 9, y, is_left ? " text-anchor=\"end\"" : "");
    spacetime_write_text(text, drawing->file);
    (void)fputs("</text>\n", drawing->file);
}

/* Within a page the colours are those of its scheme. */
static void write_style(struct drawing *drawing)
{
    static const char style[] =
        "<style>.st text{font:12px system-ui,\"Segoe UI\",Roboto,\"DejaVu Sans\",sans-serif;"
        "fill:var(--ink,#14181d);paint-order:stroke;stroke:var(--card,#fff);stroke-width:4px;"
        "stroke-linejoin:round}"
        ".st .name{font-weight:600;text-anchor:middle}.st "
        ".time{fill:var(--soft,#5b6570);text-anchor:end;"
        "font-variant-numeric:tabular-nums}.st .quiet{fill:var(--soft,#5b6570);font-style:italic}"
        ".st .fault{fill:var(--warn,#9a4a00)}.st .violated{fill:var(--bad,#b3261e);font-weight:600}"
        ".st .life{stroke:var(--axis,#aeb6be);stroke-width:1.5}.st "
        ".sent{stroke:var(--ink,#14181d);stroke-width:1.4}"
        ".st .lost{stroke:var(--bad,#b3261e);stroke-width:1.4;stroke-dasharray:5 3}"
        ".st .cross{stroke:var(--bad,#b3261e);stroke-width:2.4}"
        ".st [fill=\"#14181d\"]{fill:var(--ink,#14181d)}.st "
        "[fill=\"#b3261e\"]{fill:var(--bad,#b3261e)}"
        ".st [stroke=\"#b3261e\"]{stroke:var(--bad,#b3261e)}"
        ".st [fill=\"#eef1f4\"]{fill:var(--line,#eef1f4)}</style>\n";
    (void)fputs(style, drawing->file);
    (void)fputs("<defs><marker id=\"st-head\" viewBox=\"0 0 8 8\" refX=\"7\" refY=\"4\" "
                "markerWidth=\"7\" markerHeight=\"7\" orient=\"auto-start-reverse\">"
                "<path d=\"M0 0 8 4 0 8z\" fill=\"#14181d\"/></marker></defs>\n",
                drawing->file);
}

static void write_columns(struct drawing *drawing, double bottom)
{
    for (size_t column = 0; column < drawing->diagram->column_count; column += 1) {
        double x = column_x(drawing, column);
        (void)fprintf(drawing->file,
                      "<line class=\"life\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%.1f\" y2=\"%.1f\"/>\n", x,
                      x, HEAD_HEIGHT - 8, bottom);
        for (int end = 0; end < 2; end += 1) {
            (void)fprintf(drawing->file, "<text class=\"name\" x=\"%.1f\" y=\"%.1f\">", x,
                          end == 0 ? HEAD_HEIGHT - 18 : bottom + 18);
            spacetime_write_text(drawing->diagram->columns[column], drawing->file);
            (void)fputs("</text>\n", drawing->file);
        }
    }
}

static const char *colour_of(enum spacetime_band_kind kind)
{
    static const char *const colours[] = {
#define BAND_COLOUR(name, colour, text) [name] = (colour),
        SPACETIME_BAND_TABLE(BAND_COLOUR)
#undef BAND_COLOUR
    };
    return colours[kind];
}

/* Bands of one column that overlap stand side by side. */
static size_t lane_of(const struct spacetime *diagram, size_t index)
{
    const struct spacetime_band *band = &diagram->bands[index];
    size_t lane = 0;
    for (size_t other = 0; other < index; other += 1) {
        const struct spacetime_band *before = &diagram->bands[other];
        lane += before->column == band->column && before->begin_s < band->end_s &&
                band->begin_s < before->end_s;
    }
    return lane;
}

static void write_bands(struct drawing *drawing, double bottom)
{
    const struct spacetime *diagram = drawing->diagram;
    for (size_t index = 0; index < diagram->band_count; index += 1) {
        const struct spacetime_band *band = &diagram->bands[index];
        double begin = y_of(drawing, BAND_BEGIN, index, HEAD_HEIGHT);
        double end = y_of(drawing, BAND_END, index, bottom);
        double x = column_x(drawing, band->column) + (double)lane_of(diagram, index) * LANE_WIDTH;
        (void)fprintf(drawing->file,
                      "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" rx=\"3\" "
                      "fill=\"%s\" fill-opacity=\"0.45\"/>\n",
                      x - LANE_WIDTH, begin, 2 * LANE_WIDTH, end - begin > 4 ? end - begin : 4,
                      colour_of(band->kind));
    }
}

static void write_arrow(struct drawing *drawing, size_t index)
{
    const struct spacetime_arrow *arrow = &drawing->diagram->arrows[index];
    double x1 = column_x(drawing, arrow->from), x2 = column_x(drawing, arrow->to);
    double y1 = y_of(drawing, ARROW_SENT, index, 0);
    double y2 = y_of(drawing, ARROW_ARRIVED, index, y1 + STEP_HEIGHT);
    if (arrow->is_lost) {
        x2 = x1 + (x2 - x1) * 0.6;
        (void)fprintf(drawing->file,
                      "<path class=\"cross\" d=\"M%.1f %.1fl10 10m0 -10l-10 10\" fill=\"none\"/>\n",
                      x2 - 5, y2 - 5);
    }
    (void)fprintf(drawing->file,
                  "<line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"%s/>\n",
                  arrow->is_lost ? "lost" : "sent", x1, y1, x2, y2,
                  arrow->is_lost ? "" : " marker-end=\"url(#st-head)\"");
}

static void write_violation(struct drawing *drawing, const struct row *row)
{
    (void)fprintf(drawing->file,
                  "<line x1=\"%.1f\" x2=\"%.1f\" y1=\"%.1f\" y2=\"%.1f\" stroke=\"#b3261e\" "
                  "stroke-width=\"2\"/>\n",
                  AXIS_WIDTH - 6, drawing->width - MARGIN, row->y, row->y);
    if (drawing->diagram->violated_column != SPACETIME_NO_COLUMN) {
        (void)fprintf(drawing->file, "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"7\" fill=\"#b3261e\"/>\n",
                      x_of(drawing, row), row->y);
    }
    const char *text = drawing->diagram->violation;
    for (double y = row->y + ROW_HEIGHT; *text != '\0'; y += LINE_HEIGHT) {
        char line[512];
        size_t length = line_length(drawing, text);
        (void)snprintf(line, sizeof line, "%.*s", (int)length, text);
        write_words(drawing, AXIS_WIDTH - 9, y, false, "violated", line);
        text = next_line(text, length);
    }
}

static void write_row_words(struct drawing *drawing, const struct row *row)
{
    const char *words = words_of(drawing->diagram, row);
    double x = x_of(drawing, row);
    bool is_fault = row->sort == POINT && drawing->diagram->points[row->index].is_fault;
    if (row->sort == POINT) {
        (void)fprintf(drawing->file, "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\" fill=\"%s\"/>\n", x,
                      row->y, is_fault ? "#d9730d" : "#14181d");
    }
    if (words[0] != '\0') {
        bool is_above = row->sort == ARROW_SENT;
        const char *class_name = is_fault || row->sort == BAND_BEGIN ? "fault" : "said";
        write_words(drawing, row->is_left ? row->right : row->left, row->y + (is_above ? -5 : 4),
                    row->is_left, class_name, words);
    }
}

/* ---- Time ------------------------------------------------------------------------------------- */

static void write_quiet(struct drawing *drawing, const struct row *row, double quiet_s)
{
    double y = row->y - QUIET_HEIGHT / 2 - 2;
    (void)fprintf(drawing->file,
                  "<rect x=\"0\" y=\"%.1f\" width=\"%.1f\" height=\"16\" fill=\"#eef1f4\"/>\n",
                  y - 8, drawing->width);
    char text[64];
    (void)snprintf(text, sizeof text, quiet_s < 1 ? "%.0f ms" : "%.1f s",
                   quiet_s < 1 ? quiet_s * 1000 : quiet_s);
    (void)fprintf(drawing->file, "<text class=\"quiet\" x=\"8\" y=\"%.1f\">%s pass</text>\n", y + 4,
                  text);
}

static void write_times(struct drawing *drawing)
{
    double last_y = 0;
    for (size_t at = 0; at < drawing->row_count; at += 1) {
        const struct row *row = &drawing->rows[at];
        bool is_new = at == 0 || row->time_s > drawing->rows[at - 1].time_s;
        if (is_new && (row->y - last_y >= TIME_HEIGHT || row->sort == VIOLATION)) {
            (void)fprintf(drawing->file,
                          "<text class=\"time\" x=\"%.1f\" y=\"%.1f\">%.6f s</text>\n",
                          AXIS_WIDTH - 12, row->y + 4, row->time_s);
            last_y = row->y;
        }
    }
}

/* ---- Legend ----------------------------------------------------------------------------------- */

static double write_legend_text(struct drawing *drawing, double x, double y, const char *text)
{
    (void)fprintf(drawing->file, "<text x=\"%.1f\" y=\"%.1f\">%s</text>\n", x + 30, y + 4, text);
    return x + 30 + (double)strlen(text) * LETTER_WIDTH + 22;
}

static bool has_band(const struct spacetime *diagram, enum spacetime_band_kind kind)
{
    for (size_t index = 0; index < diagram->band_count; index += 1) {
        if (diagram->bands[index].kind == kind) {
            return true;
        }
    }
    return false;
}

static void write_legend(struct drawing *drawing, double y)
{
    static const char *const texts[] = {
#define BAND_TEXT(name, colour, text) [name] = (text),
        SPACETIME_BAND_TABLE(BAND_TEXT)
#undef BAND_TEXT
    };
    double x = 8;
    bool has_sent = false, has_lost = false;
    for (size_t index = 0; index < drawing->diagram->arrow_count; index += 1) {
        bool is_lost = drawing->diagram->arrows[index].is_lost;
        has_sent = has_sent || !is_lost;
        has_lost = has_lost || is_lost;
    }
    if (has_sent) {
        (void)fprintf(drawing->file,
                      "<line class=\"sent\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%.1f\" y2=\"%.1f\" "
                      "marker-end=\"url(#st-head)\"/>\n",
                      x, x + 24, y, y);
        x = write_legend_text(drawing, x, y, "message");
    }
    if (has_lost) {
        (void)fprintf(drawing->file,
                      "<line class=\"lost\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%.1f\" y2=\"%.1f\"/>"
                      "<path class=\"cross\" d=\"M%.1f %.1fl8 8m0 -8l-8 8\" fill=\"none\"/>\n",
                      x, x + 20, y, y, x + 16, y - 4);
        x = write_legend_text(drawing, x, y, "lost message");
    }
    (void)fprintf(drawing->file, "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"7\" fill=\"#b3261e\"/>\n",
                  x + 16, y);
    x = write_legend_text(drawing, x, y, "violation");
    for (unsigned kind = 0; kind < SPACETIME_BAND_COUNT; kind += 1) {
        if (has_band(drawing->diagram, (enum spacetime_band_kind)kind)) {
            (void)fprintf(drawing->file,
                          "<rect x=\"%.1f\" y=\"%.1f\" width=\"14\" height=\"14\" rx=\"3\" "
                          "fill=\"%s\" fill-opacity=\"0.45\"/>\n",
                          x + 10, y - 7, colour_of((enum spacetime_band_kind)kind));
            x = write_legend_text(drawing, x, y, texts[kind]);
        }
    }
}

/* ---- The whole -------------------------------------------------------------------------------- */

static void write_all(struct drawing *drawing)
{
    double bottom = drawing->height - ROW_HEIGHT, total = drawing->height + 50;
    (void)fputs("<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"Diagram\">\n",
                drawing->file);
    (void)fprintf(
        drawing->file,
        "<svg class=\"st\" xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %.0f %.0f\" "
        "style=\"width:%.0fpx;max-width:none\" role=\"img\">\n",
        drawing->width, total, drawing->width);
    write_style(drawing);
    for (size_t at = 1; at < drawing->row_count; at += 1) {
        const struct row *row = &drawing->rows[at];
        if (row->is_quiet_before) {
            write_quiet(drawing, row, row->time_s - drawing->rows[at - 1].time_s);
        }
    }
    write_columns(drawing, bottom);
    write_bands(drawing, bottom);
    for (size_t index = 0; index < drawing->diagram->arrow_count; index += 1) {
        write_arrow(drawing, index);
    }
    for (size_t at = 0; at < drawing->row_count; at += 1) {
        if (drawing->rows[at].sort == VIOLATION) {
            write_violation(drawing, &drawing->rows[at]);
        }
    }
    write_times(drawing);
    for (size_t at = 0; at < drawing->row_count; at += 1) {
        write_row_words(drawing, &drawing->rows[at]);
    }
    write_legend(drawing, total - 16);
    (void)fputs("</svg>\n</div>\n", drawing->file);
}

bool spacetime_write(const struct spacetime *diagram, FILE *file)
{
    struct drawing drawing = {.diagram = diagram, .file = file};
    size_t row_max = 1 + 2 * diagram->arrow_count + diagram->point_count + 2 * diagram->band_count;
    drawing.rows = malloc(row_max * sizeof *drawing.rows);
    if (drawing.rows == NULL || diagram->column_count == 0) {
        free(drawing.rows);
        return false;
    }
    double room = (WIDTH_MIN - AXIS_WIDTH - MARGIN) / (double)diagram->column_count;
    drawing.column_width = room < COLUMN_MIN ? COLUMN_MIN : room > COLUMN_MAX ? COLUMN_MAX : room;
    drawing.width = AXIS_WIDTH + drawing.column_width * (double)diagram->column_count + MARGIN;
    drawing.width = drawing.width < WIDTH_MIN ? WIDTH_MIN : drawing.width;
    add_rows(&drawing);
    place_rows(&drawing);
    write_all(&drawing);
    free(drawing.rows);
    return true;
}
