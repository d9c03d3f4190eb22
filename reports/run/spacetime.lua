-- Draws a space-time diagram as SVG: a column for each process, time downwards, arrows for messages.
--
-- Each item has a row of its own, or shares one if the labels leave room, so distances are not to scale. Times are at
-- the left, and a long quiet interval is marked with its length.
local gnuplot = require "reports.run.gnuplot"
local html = require "reports.run.html"
local list = require "sim.base.lua.list"
local markup = require "sim.base.lua.markup"
local palette = require "reports.run.palette"

local spacetime = {}

---@class spacetime.Diagram Times are in seconds. Columns count from 1; nil means no process in particular.
--- An arrow without arrived_s is a lost message, and a band without end_s never ends.
---@field columns string[]
---@field arrows { from: integer, to: integer, sent_s: number, arrived_s: number?, label: string }[]
---@field points { column: integer?, time_s: number, label: string, is_fault: boolean? }[]
---@field bands { kind: string, column: integer, begin_s: number, end_s: number?, label: string }[] kind: see BANDS
---@field violated_s number
---@field violated_column integer?
---@field violation string

-- Sizes are in pixels.
local AXIS_MIN, MARGIN, WIDTH_MIN, COLUMN_MIN, COLUMN_MAX = 96, 16, 760, 78, 260
local LETTER_WIDTH, BOLD_WIDTH, DIGIT_WIDTH, LANE_WIDTH = 6.4, 7, 7.7, 7
local HEAD_HEIGHT, QUIET_HEIGHT, LINE_HEIGHT = 48, 44, 16
local ROW_HEIGHT = 21 -- vertical distance between rows whose labels would overlap
local TIME_HEIGHT = 14 -- space above a labelled row without overlap; fits a timestamp at the left
local STEP_HEIGHT = 9 -- space above a row without a label
local BAND_LETTERS_MAX = 56 -- A longer fault label wraps onto further rows.

local BANDS = {
  { kind = "down", legend = "process is down" },
  { kind = "cut", legend = "network fault" },
  { kind = "disk", legend = "disk fault" },
  { kind = "clock", legend = "clock skew" },
  { kind = "paused", legend = "process is paused" },
  { kind = "hostile", legend = "sends forged data" },
}
local COLOURS = palette.light

--- All faults have one colour. The label of a band says which one it is.
local function band_colour(kind)
  return kind == "down" and COLOURS.neutral or COLOURS.fault
end

local STYLE = markup.raw('<style>\z
  .st text{font:12px system-ui,"Segoe UI",Roboto,"DejaVu Sans",sans-serif;\z
  fill:var(--ink);paint-order:stroke;stroke:var(--card);stroke-width:4px;stroke-linejoin:round}\z
  .st .name{font-weight:600;text-anchor:middle}\z
  .st .time{fill:var(--soft);text-anchor:end;font-variant-numeric:tabular-nums}\z
  .st .quiet{fill:var(--soft);font-style:italic}\z
  .st .fault{font-style:italic}.st .violated{fill:var(--bad);font-weight:600}\z
  .st .life{stroke:var(--axis);stroke-width:1.5}\z
  .st .sent{stroke:var(--ink);stroke-width:1.4}\z
  .st .lost{stroke:var(--ink);stroke-width:1.4;stroke-dasharray:5 3}\z
  .st .cross{stroke:var(--ink);stroke-width:2.4}\z
  .st marker{fill:var(--ink)}.st .violation{fill:var(--bad);stroke:var(--bad)}</style>\n\z
  <defs><marker id="st-head" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" \z
  orient="auto-start-reverse"><path d="M0 0 8 4 0 8z"/></marker></defs>\n')
local ARROW_HEAD = markup.raw(' marker-end="url(#st-head)"')
local VIOLATION_DOT = '<circle cx="%.1f" cy="%.1f" r="7" class="violation"/>\n'

--- Breaks text into lines, between words where possible.
local function wrap_text(text, letters_max)
  local lines = {}
  while text ~= "" do
    local length, letters, space_at = #text, 0, nil
    for at, letter in text:gmatch("()([^\128-\191])") do
      letters = letters + 1
      if letters > letters_max then
        length = (space_at or at) - 1
        break
      end
      if letter == " " and at > 1 then space_at = at end
    end
    lines[#lines + 1] = text:sub(1, length)
    text = text:sub(length + 1):gsub("^ ", "")
  end
  return lines
end

-- The order of rows with the same time: a fault comes before its effects, and the violation after its causes.
local RANKS = { begin = 1, sent = 2, arrived = 2, point = 2, finish = 2, violation = 3 }

--- Returns the rows to draw, sorted by time. Each row has a kind, the diagram item that it shows, a column and a label.
---@param diagram spacetime.Diagram
---@return table[]
local function make_rows(diagram)
  local rows = {}
  local function add_row(kind, time_s, index, item, column, label)
    rows[#rows + 1] = { kind = kind, time_s = time_s, index = index, number = #rows, item = item,
      column = column, label = label or "" }
  end
  add_row("violation", diagram.violated_s, 0, diagram, diagram.violated_column)
  for index, arrow in ipairs(diagram.arrows) do
    add_row("sent", arrow.sent_s, index, arrow, arrow.from, arrow.label)
    if arrow.arrived_s then add_row("arrived", arrow.arrived_s, index, arrow, arrow.to) end
  end
  for index, point in ipairs(diagram.points) do
    add_row("point", point.time_s, index, point, point.column, point.label)
  end
  for index, band in ipairs(diagram.bands) do
    local lines = wrap_text(band.label, BAND_LETTERS_MAX)
    for number = 1, math.max(#lines, 1) do
      add_row("begin", band.begin_s, index, number == 1 and band or {}, band.column, lines[number])
      -- Give all lines of a wrapped label one width, so that they go on the same side of the column.
      rows[#rows].letters = #lines > 1 and BAND_LETTERS_MAX
    end
    if band.end_s and band.end_s <= diagram.violated_s then
      add_row("finish", band.end_s, index, band)
    end
  end
  table.sort(rows, function(a, b)
    if a.time_s ~= b.time_s then return a.time_s < b.time_s end
    if RANKS[a.kind] ~= RANKS[b.kind] then return RANKS[a.kind] < RANKS[b.kind] end
    if a.index ~= b.index then return a.index < b.index end
    return a.number < b.number
  end)
  return rows
end

--- Returns the shortest gap between rows that is marked as quiet: 20 times the median gap, and at least 1 % of the
--- diagram's duration.
local function quiet_threshold_s(rows)
  local gaps = {}
  for index = 2, #rows do
    local gap_s = rows[index].time_s - rows[index - 1].time_s
    if gap_s > 0 then gaps[#gaps + 1] = gap_s end
  end
  table.sort(gaps)
  return math.max((gaps[#gaps // 2 + 1] or 0) * 20, (rows[#rows].time_s - rows[1].time_s) / 100)
end

local function column_x(layout, column)
  return layout.axis_width + (column and layout.column_width * (column - 0.5) or 0)
end

local function time_label(row) return ("%.6f s"):format(row.time_s) end

local function label_width(row)
  return (row.letters or #row.label:gsub("[\128-\191]", "")) * LETTER_WIDTH + 14
end

--- Puts a label to the right of its column, or to the left if it lacks room or its arrow points left. A label that fits
--- on neither side ends at the margin.
local function place_label(layout, row)
  local x, width = column_x(layout, row.column), label_width(row)
  local fits_right, fits_left = x + width <= layout.width - MARGIN, x - width >= layout.axis_width
  if not fits_right and not fits_left then
    x = math.max(layout.width - MARGIN - width, layout.axis_width)
  end
  local points_left = row.kind == "sent" and row.item.to < row.item.from
  row.is_left = fits_left and (points_left or not fits_right)
  row.left = row.is_left and x - width or x
  row.right = row.is_left and x or x + width
end

--- Returns whether the label of rows[index], drawn at `y`, would touch the label of an earlier row.
local function label_overlaps_earlier(rows, index, y)
  local row = rows[index]
  for earlier = index - 1, 1, -1 do
    local other = rows[earlier]
    if y - other.y >= ROW_HEIGHT then return false end
    if other.left and row.left < other.right and other.left < row.right then return true end
  end
  return false
end

--- Returns the sizes of the picture and its rows with their positions. layout.y[kind][item] finds a row's position.
---@param diagram spacetime.Diagram
---@return table
local function compute_diagram_layout(diagram)
  local rows, axis_width, label_max = make_rows(diagram), AXIS_MIN, 0
  for _, row in ipairs(rows) do
    axis_width = math.max(axis_width, #time_label(row) * DIGIT_WIDTH + 12)
    label_max = math.max(label_max, label_width(row))
  end
  local room = math.max(WIDTH_MIN - axis_width - MARGIN, label_max)
  local layout = { rows = rows, y = {}, axis_width = axis_width }
  layout.column_width = math.min(math.max(room / #diagram.columns, COLUMN_MIN), COLUMN_MAX)
  room = math.max(room, layout.column_width * #diagram.columns)
  layout.width = axis_width + room + MARGIN
  layout.lines = wrap_text(diagram.violation, room // BOLD_WIDTH)
  for kind in pairs(RANKS) do layout.y[kind] = {} end

  local quiet_s, y = quiet_threshold_s(rows), HEAD_HEIGHT + ROW_HEIGHT
  for index, row in ipairs(rows) do
    row.gap_s = index > 1 and row.time_s - rows[index - 1].time_s or 0
    row.follows_quiet = row.gap_s >= quiet_s
    if row.label ~= "" then place_label(layout, row) end
    local step = row.label ~= "" and TIME_HEIGHT or STEP_HEIGHT
    y = y + (row.follows_quiet and QUIET_HEIGHT or row.gap_s > 0 and step or 0)
    while row.left and label_overlaps_earlier(rows, index, y) do y = y + 3 end
    row.y = row.kind == "violation" and y + ROW_HEIGHT or y
    layout.y[row.kind][row.item] = row.y
    if row.kind == "violation" then y = row.y + math.max(#layout.lines - 1, 0) * LINE_HEIGHT end
  end
  layout.bottom = y + 2 * ROW_HEIGHT
  layout.height = layout.bottom + ROW_HEIGHT + 50
  return layout
end

local function draw_quiet_intervals(svg, layout)
  for index, row in ipairs(layout.rows) do
    if index > 1 and row.follows_quiet then
      local y = row.y - QUIET_HEIGHT / 2 - 2
      local length = row.gap_s < 1 and ("%.0f ms"):format(row.gap_s * 1000)
        or ("%.1f s"):format(row.gap_s)
      svg:put('<rect x="0" y="%.1f" width="%.1f" height="16" fill="%s"/>\n', y - 8,
        layout.width, COLOURS.grid)
      svg:put('<text class="quiet" x="8" y="%.1f">%s later</text>\n', y + 4, length)
    end
  end
end

local function draw_columns(svg, layout, columns)
  for column, name in ipairs(columns) do
    local x = column_x(layout, column)
    svg:put('<line class="life" x1="%.1f" x2="%.1f" y1="%.1f" y2="%.1f"/>\n', x, x,
      HEAD_HEIGHT - 8, layout.bottom)
    local short = gnuplot.shorten(name, math.floor(layout.column_width / LETTER_WIDTH))
    for _, y in ipairs({ HEAD_HEIGHT - 18, layout.bottom + 18 }) do
      svg:put('<text class="name" x="%.1f" y="%.1f">%s%s</text>\n', x, y, short,
        short == name and "" or html.fragment("<title>%s</title>", name))
    end
  end
end

--- Draws the bands, which show how long a fault lasts. Bands that overlap in one column are drawn side by side.
local function draw_bands(svg, layout, bands)
  for index, band in ipairs(bands) do
    local lane = 0
    for earlier = 1, index - 1 do
      local other = bands[earlier]
      if other.column == band.column and other.begin_s < (band.end_s or math.huge)
        and band.begin_s < (other.end_s or math.huge) then
        lane = lane + 1
      end
    end
    local top, bottom = layout.y.begin[band], layout.y.finish[band] or layout.bottom
    svg:put('<rect x="%.1f" y="%.1f" width="%.1f" height="%.1f" rx="3" fill="%s" \z
      fill-opacity="0.45"/>\n', column_x(layout, band.column) + lane * LANE_WIDTH - LANE_WIDTH, top,
      2 * LANE_WIDTH, math.max(bottom - top, 4), band_colour(band.kind))
  end
end

local function draw_arrow(svg, layout, arrow)
  local x1, x2 = column_x(layout, arrow.from), column_x(layout, arrow.to)
  local y1 = layout.y.sent[arrow]
  local y2 = layout.y.arrived[arrow] or y1 + STEP_HEIGHT
  if not arrow.arrived_s then
    x2 = x1 + (x2 - x1) * 0.6
    svg:put('<path class="cross" d="M%.1f %.1fl10 10m0 -10l-10 10" fill="none"/>\n', x2 - 5, y2 - 5)
  end
  svg:put('<line class="%s" x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f"%s/>\n',
    arrow.arrived_s and "sent" or "lost", x1, y1, x2, y2, arrow.arrived_s and ARROW_HEAD or "")
end

local function draw_violation(svg, layout, diagram)
  local y = layout.y.violation[diagram]
  svg:put('<line x1="%.1f" x2="%.1f" y1="%.1f" y2="%.1f" class="violation" stroke-width="2"/>\n',
    layout.axis_width - 6, layout.width - MARGIN, y, y)
  if diagram.violated_column then
    svg:put(VIOLATION_DOT, column_x(layout, diagram.violated_column), y)
  end
  for index, line in ipairs(layout.lines) do
    svg:put('<text class="violated" x="%.1f" y="%.1f">%s</text>\n', layout.axis_width,
      y + ROW_HEIGHT + (index - 1) * LINE_HEIGHT, line)
  end
end

local function draw_times(svg, layout)
  local last_y = 0
  for index, row in ipairs(layout.rows) do
    local has_room = row.y - last_y >= TIME_HEIGHT or row.kind == "violation"
    if (index == 1 or row.gap_s > 0) and has_room then
      svg:put('<text class="time" x="%.1f" y="%.1f">%s</text>\n', layout.axis_width - 12,
        row.y + 4, time_label(row))
      last_y = row.y
    end
  end
end

local function draw_point_and_label(svg, layout, row)
  if row.kind == "point" then
    svg:put('<circle cx="%.1f" cy="%.1f" r="3.5" fill="%s"/>\n', column_x(layout, row.column),
      row.y, row.item.is_fault and COLOURS.fault or COLOURS.ink)
  end
  if row.label == "" then return end
  svg:put('<text class="%s" x="%.1f" y="%.1f"%s>%s</text>\n',
    (row.item.is_fault or row.kind == "begin") and "fault" or "said",
    row.is_left and row.right - 9 or row.left + 9, row.y + (row.kind == "sent" and -5 or 4),
    markup.raw(row.is_left and ' text-anchor="end"' or ""), row.label)
end

--- Explains the symbols that the diagram uses.
local function draw_legend(svg, diagram, y)
  local x, is_used = 8, {}
  local function draw_legend_caption(text)
    svg:put('<text x="%.1f" y="%.1f">%s</text>\n', x + 30, y + 4, text)
    x = x + 30 + #text * LETTER_WIDTH + 22
  end
  for _, arrow in ipairs(diagram.arrows) do is_used[arrow.arrived_s and "sent" or "lost"] = true end
  for _, band in ipairs(diagram.bands) do is_used[band.kind] = true end
  local line = '<line class="%s" x1="%.1f" x2="%.1f" y1="%.1f" y2="%.1f"%s/>'
  if is_used.sent then
    svg:put(line .. "\n", "sent", x, x + 24, y, y, ARROW_HEAD)
    draw_legend_caption("message")
  end
  if is_used.lost then
    svg:put(line, "lost", x, x + 20, y, y, "")
    svg:put('<path class="cross" d="M%.1f %.1fl8 8m0 -8l-8 8" fill="none"/>\n', x + 16, y - 4)
    draw_legend_caption("lost message")
  end
  svg:put(VIOLATION_DOT, x + 16, y)
  draw_legend_caption("violation")
  local used = list.filter(BANDS, function(band) return is_used[band.kind] end)
  for _, bands in ipairs(list.group(used, function(band) return band_colour(band.kind) end)) do
    svg:put('<rect x="%.1f" y="%.1f" width="14" height="14" rx="3" fill="%s" \z
      fill-opacity="0.45"/>\n', x + 10, y - 7, band_colour(bands[1].kind))
    draw_legend_caption(#bands > 2 and "fault"
      or table.concat(list.map(bands, function(band) return band.legend end), " or "))
  end
end

--- Returns an <svg> element inside one that scrolls, or "" for a diagram without columns.
---@param diagram spacetime.Diagram
---@return string
function spacetime.draw(diagram)
  if #diagram.columns == 0 then return "" end
  local svg, layout = html.page(), compute_diagram_layout(diagram)
  svg:put('<div class="scroll" tabindex="0" role="region" aria-label="Diagram">\n')
  svg:put('<svg class="st" xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %.0f %.0f" \z
    style="width:%.0fpx;max-width:none" role="img">\n%s', layout.width, layout.height,
    layout.width, STYLE)
  draw_quiet_intervals(svg, layout)
  draw_columns(svg, layout, diagram.columns)
  draw_bands(svg, layout, diagram.bands)
  for _, arrow in ipairs(diagram.arrows) do draw_arrow(svg, layout, arrow) end
  draw_violation(svg, layout, diagram)
  draw_times(svg, layout)
  for _, row in ipairs(layout.rows) do draw_point_and_label(svg, layout, row) end
  draw_legend(svg, diagram, layout.height - 16)
  svg:put("</svg>\n</div>\n")
  return svg:text()
end

return spacetime
