-- Lays out a timeline for plots/timeline.gp, and puts it into a page with the values that timeline.js shows on hover.
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"
local list = require "sim.base.lua.list"
local palette = require "reports.run.palette"
local timeline = require "reports.run.timeline"

local timeline_plot = {}

local COLOURS, LETTER_WIDTH = palette.light, 0.62
local TITLE_LETTERS_MAX, NAME_LETTERS_MAX = { wide = 90, narrow = 42 }, 24
local FINAL_SHARE = 0.08 -- the width of the final checks, as a share of the scenario's
local UNCOMMITTED_MIN = 10 -- Fewer files that wait for their commit get no panel.

-- How spans are drawn: the thickness of the bar, and the height and thickness of the tick at its start.
local PENS = {
  ready = { colour = COLOURS.band, width = 11, tick = 11, tick_width = 1 },
  ["not-ready"] = { colour = COLOURS.neutral, width = 7, tick = 7, tick_width = 1 },
  down = { colour = COLOURS.ink, width = 2, tick = 2, tick_width = 1 },
  copying = { colour = COLOURS.axis, width = 15, tick = 15, tick_width = 1 },
  behind = { colour = COLOURS.incomplete, width = 17, tick = 17, tick_width = 1 },
  role = { width = 4, tick = 14, tick_width = 2 },
  fault = { colour = COLOURS.fault, width = 8, tick = 14, tick_width = 2 },
  accepted = { colour = COLOURS.neutral, width = 8, tick = 10, tick_width = 3 },
  violation = { colour = COLOURS.bad, width = 8, tick = 16, tick_width = 3 },
}

-- The units of axes: the least maximum for which a unit is used, its size and its name.
local UNITS = {
  seconds = { { 0, 1e-3, "ms" }, { 1, 1, "s" }, { 600, 60, "min" }, { 3 * 3600, 3600, "h" },
    { 3 * 86400, 86400, "days" } },
  bytes = { { 0, 1, "B" }, { 2 ^ 10, 2 ^ 10, "KiB" }, { 2 ^ 20, 2 ^ 20, "MiB" },
    { 2 ^ 30, 2 ^ 30, "GiB" }, { 2 ^ 40, 2 ^ 40, "TiB" } },
  count = { { 0, 1, "files" }, { 1e4, 1e3, "1000 files" } },
  share = { { 0, 0.01, "% busy" } },
}
UNITS.rate = list.map(UNITS.bytes, function(unit) return { unit[1], unit[2], unit[3] .. "/s" } end)

--- Returns the size and the name of the unit in which an axis up to `highest` reads well.
local function unit_for(quantity, highest)
  local units = list.filter(UNITS[quantity], function(unit) return unit[1] <= highest end)
  return units[#units][2], units[#units][3]
end

--- Returns the least of 1, 2 and 5 times a power of ten that divides `length` into at most `count` steps.
local function round_step(length, count)
  local power = 10 ^ math.floor(math.log(length / count, 10))
  local rest = length / count / power
  return power * (rest <= 1 and 1 or rest <= 2 and 2 or rest <= 5 and 5 or 10)
end

---- Axes

---@class timeline.Axes
---@field shown_s number the end of the time axis, before the final checks
---@field end_s number the end of the time axis, with them
---@field highest table<string, number> by quantity

--- Returns axes on which all the timelines fit. They omit a long idle time at the end.
---@param timelines timeline.Timeline[]
---@return timeline.Axes
function timeline_plot.axes(timelines)
  local end_s, active_s, has_final = 0, 0, false
  local highest = { rate = 0, bytes = 0, count = 0, seconds = 0, share = 1 }
  for _, each in ipairs(timelines) do
    end_s, active_s = math.max(end_s, each.end_s), math.max(active_s, each.active_s)
    has_final = has_final or each.has_final or false
  end
  local shown_s = active_s > 1e-6 and active_s < 0.7 * end_s and 1.1 * active_s or end_s
  local function include(quantity, points)
    highest[quantity] = math.max(highest[quantity], timeline.highest(points))
  end
  for _, each in ipairs(timelines) do
    include("rate", timeline.smooth(each.usage.needed, shown_s))
    include("rate", timeline.smooth(each.usage.copied, shown_s))
    include("bytes", each.usage.backlog)
    include("count", each.usage.uncommitted)
    for _, lane in ipairs(each.nodes) do include("seconds", lane.points) end
  end
  if highest.count < UNCOMMITTED_MIN then highest.count = 0 end
  if highest.seconds < 1e-9 then highest.seconds = 1 end
  return { shown_s = shown_s, end_s = shown_s * (has_final and 1 + FINAL_SHARE or 1),
    highest = highest }
end

--- Returns where a span is drawn. The final checks may take hours, so all their marks are in the middle of a strip.
local function place_of(span, axes)
  if span.is_final then return (axes.shown_s + axes.end_s) / 2, (axes.shown_s + axes.end_s) / 2 end
  return math.max(0, math.min(span.from_s, axes.shown_s)), math.min(span.to_s, axes.shown_s)
end

--- Returns the panels that have data. In each, the curves that are filled come first.
local function make_panels(drawn, axes)
  local function curve(name, points, style, is_area)
    return { name = name, points = points or {}, colour = style and style.colour or COLOURS.neutral,
      dash = not is_area and style and style.dash or 1, width = is_area and 1 or 2,
      is_area = is_area }
  end
  local function smooth(points) return timeline.smooth(points, axes.shown_s) end
  local panels, usage = {}, drawn.usage
  local function add(title, quantity, lines, curves)
    panels[#panels + 1] = axes.highest[quantity] >= 1e-9 and { title = title, quantity = quantity,
      highest = axes.highest[quantity], lines = lines, curves = curves } or nil
  end
  add("Staleness", "seconds", 8,
    list.map(drawn.nodes, function(lane)
      return timeline.highest(lane.points) > 0 and curve(lane.name, lane.points, lane.style)
    end))
  add("Throughput", "rate", 7, { curve("needed", smooth(usage.needed), nil, true),
    curve("copied", smooth(usage.copied), { colour = COLOURS.ink }) })
  add("Backlog", "bytes", 5, { curve("backlog", usage.backlog, nil, true) })
  add("Waiting for commit", "count", 4, { curve("uncommitted", usage.uncommitted, nil, true) })
  for _, resource in ipairs(drawn.resources) do
    add(resource.name:gsub("^%l", string.upper), "share", 2.4,
      { curve(resource.name, smooth(resource.points), resource.style, true) })
  end
  return panels
end

---- Data for gnuplot

local function add_curves(script, panels, axes)
  local curves = {}
  for _, panel in ipairs(panels) do
    panel.unit, panel.unit_name = unit_for(panel.quantity, panel.highest)
    panel.first, panel.areas = #curves + 1, 0
    -- gnuplot needs a curve in each panel, and a point in each curve.
    for _, curve in ipairs(panel.curves[1] and panel.curves
      or { { points = {}, colour = COLOURS.neutral, dash = 1, width = 1 } }) do
      curves[#curves + 1], panel.areas = curve, panel.areas + (curve.is_area and 1 or 0)
      script:line("$curve%d << EOD%s", #curves, curve.points[1] and "" or "\n0 0")
      for at = 1, #curve.points, 2 do
        script:line("%.9g %.6g", math.min(curve.points[at], axes.shown_s), curve.points[at + 1])
      end
      script:line("EOD")
    end
    panel.last = #curves
  end
  script:columns("curve", curves, { "colour", "dash", "width" })
end

--- Adds a data block of spans for each pen.
local function add_spans(script, lanes, axes)
  local placed = {}
  for number, lane in ipairs(lanes) do
    for _, span in ipairs(lane.spans) do
      local from_s, to_s = place_of(span, axes)
      placed[#placed + 1] = { from_s = from_s, to_s = to_s, lane = number, pen = PENS[span.kind],
        colour = PENS[span.kind].colour or span.style.colour }
    end
  end
  -- Problems are drawn last, so that they are on top in a shared lane.
  list.sort_by(placed, function(span) return span.pen ~= PENS.ready and span.pen.width or 0 end)
  local groups = list.group(placed, function(span) return span.colour .. span.pen.width end)
  script:columns("pen", list.map(groups, function(spans, number)
    script:line("$pen%d << EOD", number)
    for _, span in ipairs(spans) do
      script:line("%.9g %.9g %d", span.from_s, span.to_s - span.from_s, span.lane)
    end
    script:line("EOD")
    return setmetatable({ colour = spans[1].colour }, { __index = spans[1].pen })
  end), { "colour", "width", "tick", "tick_width" })
end

---- Layout

---@class timeline.Layout Positions are in pixels from the top left corner. `y` advances as parts are added.
---@field [string] any
local Layout = {}
Layout.__index = Layout

function Layout:width_of(text)
  return #text * LETTER_WIDTH * self.font
end

--- Adds a text on the current line, and returns where the next one may begin.
function Layout:text(x, text, colour)
  table.insert(self.texts, { x = x, y = self.y, text = text, colour = colour or COLOURS.soft })
  return x + self:width_of(text) + self.font
end

--- Adds a text after a sample of its line.
function Layout:entry(x, text, line, colour)
  table.insert(self.samples,
    { x = x, y = self.y, colour = line.colour, width = line.width or 2, dash = line.dash or 1 })
  return self:text(x + 2.4 * self.font, text, colour)
end

--- Adds entries from `x` onwards, on as many lines as they need.
function Layout:legend(x, entries)
  for _, entry in ipairs(entries) do
    if x + self:width_of(entry[1]) + 2 * self.font > self.width then
      x, self.y = self.left, self.y + 1.5 * self.font
    end
    x = self:entry(x, entry[1], entry[2])
  end
end

function Layout:panel(panel)
  self.y = self.y + 1.3 * self.font
  local title = gnuplot.shorten(panel.title,
    TITLE_LETTERS_MAX[self.is_narrow and "narrow" or "wide"] - #panel.unit_name - 3)
  title = ("%s (%s)"):format(title, panel.unit_name)
  local x = self:text(self.left, title, COLOURS.ink)
  self:legend(x, list.map(panel.quantity == "rate" and panel.curves or {}, function(curve)
    return { curve.name, curve.is_area and { colour = COLOURS.band, width = 10 } or curve }
  end))
  local highest = panel.highest / panel.unit * 1.04
  table.insert(self.panels, { top = self.y + 0.8 * self.font, highest = highest,
    bottom = self.y + (0.8 + panel.lines) * self.font, unit = panel.unit,
    step = panel.quantity == "share" and 100 or round_step(highest, panel.lines * 0.6),
    first = panel.first, last = panel.last, areas = panel.areas, title = title })
  self.y = self.panels[#self.panels].bottom
end

--- Labels each span of a lane that has room before the next one. A label near the right edge ends at its span.
function Layout:label_spans(spans, axes)
  local scale, free_x = (self.right - self.left) / axes.end_s, 0
  local hidden = 0 -- the marks at the same place as the current one
  spans = list.sort_by(list.head(spans, #spans), function(span) return (place_of(span, axes)) end)
  for index, span in ipairs(spans) do
    local at, text = place_of(span, axes), gnuplot.shorten(span.label or "", 32)
    if hidden > 0 and text ~= "" and span.kind ~= "role" then text = text .. " +" .. hidden end
    local x, width = at * scale, self:width_of(text)
    local next_x = (spans[index + 1] and place_of(spans[index + 1], axes) or axes.end_s) * scale
    local is_last = x + width > next_x and not spans[index + 1] and span.kind ~= "role"
    if text ~= "" and (is_last and x - width >= free_x or x + width <= next_x) then
      table.insert(self.notes,
        { at = at, y = self.y + 1.05 * self.font, text = text, is_last = is_last and 1 or 0 })
      free_x = x + width + self.font
    end
    hidden = next_x - x < 3 and hidden + 1 or 0
  end
end

--- Adds a lane with its name at the left, or above it on a narrow screen.
function Layout:lane(lane, axes, has_labels)
  local x, name = self.is_narrow and self.left or 0.5 * self.font, lane.name
  self.y = self.y + (self.is_narrow and 1.4 or 1.65) * self.font
  name = gnuplot.shorten(name, NAME_LETTERS_MAX)
  if lane.style then
    self:entry(x, name, lane.style, COLOURS.ink)
  else
    self:text(x + (self.is_narrow and 0 or 2.4 * self.font), name, COLOURS.ink)
  end
  self.y = self.y + (self.is_narrow and 1.2 * self.font or 0)
  table.insert(self.lanes, { y = self.y })
  if has_labels then
    local count = #self.notes
    self:label_spans(lane.spans, axes)
    self.y = self.y + (#self.notes > count and 1.1 * self.font or 0)
  end
end

local function describe_axis(drawn, axes)
  return list.map({
    drawn.end_s > axes.shown_s and ("Not shown: idle until the end, at %s."):format(
      format.seconds(drawn.end_s)),
    axes.end_s > axes.shown_s and "Shaded: the final checks, not to scale.",
    drawn.usage.needed ~= nil and ("Rates and %% busy are smoothed over %s."):format(
      format.seconds(tonumber(("%.2g"):format(timeline.SMOOTHED_SHARE * axes.shown_s)) or 0)),
  }, function(text) return text end)
end

local function make_layout(drawn, panels, axes, variant)
  local font, longest = variant.font, 0
  for _, lanes in ipairs { drawn.nodes, drawn.events } do
    for _, lane in ipairs(lanes) do longest = math.max(longest, #lane.name) end
  end
  -- Both sides of a comparison have the same margin unless a name is long.
  longest = math.min(math.max(longest, 14), NAME_LETTERS_MAX)
  local layout = setmetatable({ font = font, width = variant.width, is_narrow = variant.is_narrow,
    left = font * (variant.is_narrow and 3.2 or 3.4 + longest * LETTER_WIDTH),
    right = variant.width - 2.2 * font, top = 1.6 * font, y = 1.4 * font,
    texts = {}, samples = {}, panels = {}, lanes = {},
    notes = { { at = 0, y = 0, text = "", is_last = 0 } }, -- gnuplot has no empty arrays.
  }, Layout)
  layout.y = layout.y + 1.2 * font
  local is_drawn = {}
  for _, lane in ipairs(drawn.nodes) do
    for _, span in ipairs(lane.spans) do is_drawn[span.kind] = true end
  end
  layout:legend(layout.left, list.map(timeline.STATES,
    function(state) return is_drawn[state] and { timeline.STATE_TEXTS[state], PENS[state] } end))
  layout.y = layout.y + 0.3 * font
  for _, lane in ipairs(drawn.nodes) do layout:lane(lane, axes) end
  for _, lane in ipairs(drawn.events) do layout:lane(lane, axes, true) end
  layout.y = layout.y + 0.6 * font
  for _, panel in ipairs(panels) do layout:panel(panel) end
  layout.bottom, layout.y = layout.y + font, layout.y + 3.6 * font
  for _, text in ipairs(describe_axis(drawn, axes)) do
    layout:text(layout.left, text)
    layout.y = layout.y + 1.4 * font
  end
  return layout
end

local function make_ticks(axes, count)
  local size, name = unit_for("seconds", axes.shown_s)
  local ticks, step = {}, round_step(axes.shown_s / size, count)
  for index = 0, math.floor(axes.shown_s / size / step) do
    ticks[index + 1] = { at = index * step * size, text = ("%g %s"):format(index * step, name) }
  end
  return ticks
end

---- Pages

local function json_text(text)
  return '"' .. text:sub(1, 300):gsub('[%c"\\]', function(byte)
    return ("\\u%04x"):format(byte:byte())
  end) .. '"'
end

local function json_list(items, encode)
  return "[" .. table.concat(list.map(items, encode), ",") .. "]"
end

--- Returns a Panel of timeline.js as JSON. `number` counts the plots of timeline.gp, which draws filled curves twice.
local function panel_data(panel, number, row_of)
  local curves = list.head(panel.curves, panel.areas)
  table.move(panel.curves, 1, #panel.curves, #curves + 1, curves)
  return ('{"quantity":"%s","plot":"%c","units":%s,"rows":%s}'):format(panel.quantity,
    ("a"):byte() + number,
    json_list(UNITS[panel.quantity],
      function(unit) return ('[%.17g,%.17g,"%s"]'):format(table.unpack(unit)) end),
    json_list(curves, function(curve) return row_of[curve.points] end))
end

--- Returns the Timeline of timeline.js as JSON.
local function hover_data(drawn, panels, axes, layouts)
  local rows, row_of = {}, {}
  local function add(name, quantity, points, spans)
    if points then row_of[points] = #rows end
    rows[#rows + 1] = ('{"name":%s,"quantity":"%s","points":%s,"spans":%s}'):format(json_text(name),
      quantity, json_list(points or {}, function(number) return ("%.8g"):format(number) end),
      json_list(spans or {}, function(span)
        local from_s, to_s = place_of(span, axes)
        return ("[%.9g,%.9g,%s]"):format(from_s, to_s, json_text(span.text))
      end))
  end
  for _, panel in ipairs(panels) do
    for _, curve in ipairs(panel.quantity ~= "seconds" and panel.curves or {}) do
      add(curve.name, panel.quantity, curve.points)
    end
    if panel.quantity == "bytes" then add("missing copies", "count", drawn.usage.backlog_copies) end
  end
  for _, lane in ipairs(drawn.nodes) do add(lane.name, "seconds", lane.points, lane.spans) end
  for _, lane in ipairs(drawn.events) do add(lane.name, "seconds", nil, lane.spans) end
  return ('{"shown":%.9g,"end":%.9g,"scenarioEnd":%.9g,"boxes":%s,"rows":[%s],"panels":%s}'):format(
    axes.shown_s, axes.end_s, drawn.end_s, json_list(layouts, function(layout)
      return ('{"left":%.2f,"right":%.2f,"top":%.2f,"bottom":%.2f,"font":%d,"panels":%s}')
        :format(layout.left, layout.right, layout.top, layout.bottom, layout.font,
          json_list(layout.panels, function(panel)
            return ('{"top":%.2f,"bottom":%.2f,"title":%s}')
              :format(panel.top, panel.bottom, json_text(panel.title))
          end))
    end), table.concat(rows, ","), json_list(panels, function(panel, index)
      return panel_data(panel, index + (axes.end_s > axes.shown_s and 1 or 0), row_of)
    end))
end

---@class timeline.Figure
---@field name string the name of its files, without their endings
---@field data string
---@field about string explains its terms

--- Adds the figure to a script.
---@param script gnuplot.Script
---@param name string
---@param drawn timeline.Timeline
---@param axes timeline.Axes
---@param variants gnuplot.Variant[] the wide one first, and then the narrow one
---@return timeline.Figure
function timeline_plot.draw(script, name, drawn, axes, variants)
  local panels, lanes = make_panels(drawn, axes), list.head(drawn.nodes, #drawn.nodes)
  table.move(drawn.events, 1, #drawn.events, #lanes + 1, lanes)
  add_curves(script, panels, axes)
  add_spans(script, lanes, axes)
  script:line("shown_end = %.9g\naxis_end = %.9g", axes.shown_s, axes.end_s)
  local layouts = list.map(variants, function(variant)
    local layout = make_layout(drawn, panels, axes, variant)
    script:line("left = %.2f\ntop = %.2f\nbottom = %.2f", layout.left, layout.top, layout.bottom)
    script:columns("tick", make_ticks(axes, variant.is_narrow and 5 or 10), { "at", "text" })
    script:columns("panel", layout.panels,
      { "top", "bottom", "highest", "step", "unit", "first", "last", "areas" })
    script:columns("text", layout.texts, { "x", "y", "text", "colour" })
    script:columns("sample", layout.samples, { "x", "y", "colour", "width", "dash" })
    script:columns("lane", layout.lanes, { "y" })
    script:columns("note", layout.notes, { "at", "y", "text", "is_last" }, true)
    script:draw("timeline", name, variant, layout.y)
    return layout
  end)
  return { name = name, data = hover_data(drawn, panels, axes, layouts),
    about = (next(drawn.usage) and '"Needed" is the rate at which copies became due, and the \z
      backlog is what running nodes were missing. Of each kind of resource, only the busiest is \z
      shown. ' or "")
      .. "Staleness is the age of the oldest committed file that a node is missing." }
end

--- Adds a figure that was drawn to a page.
---@param page html.Page
---@param output report.Output
---@param figure timeline.Figure
function timeline_plot.put(page, output, figure)
  gnuplot.put_figure(page, output, output.folder .. "/" .. figure.name, "Staleness of nodes over \z
    time, with their states, the load and the events of the run. The tables have the numbers.",
    figure.data)
end

return timeline_plot
