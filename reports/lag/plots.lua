-- The charts of a report over many runs, which overlay some settings: a delay over time, and its percentiles.
local delays = require "reports.run.delays"
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"
local list = require "sim.base.lua.list"
local palette = require "reports.run.palette"
local percentiles = require "reports.run.percentiles"
local words = require "reports.lag.words"

local plots = {}

local VARIANTS = { gnuplot.WIDE, gnuplot.NARROW }
local NAMED_MARKS_MAX = 6 -- The chart names this many events. If it has more, it only marks them.

--- Returns a curve for each side whose delay has the member `kind`.
local function curves_of(sides, key, kind)
  return list.map(sides, function(side, index)
    local samples = side.scenario
    if key == "visible" then samples = samples.visible end
    return samples and samples[kind] and { name = side.name, points = samples[kind],
      count = samples.copies, marks = side.scenario.marks, colour = palette.SERIES[index],
      dash = palette.DASHES[index] }
  end)
end

--- Returns the events of a curve that the axis has room for. Each name takes the first lane in which it fits.
local function place_marks(curve, from_s, to_s, variant)
  local marks = list.filter(curve.marks or {},
    function(mark) return mark.at_s >= from_s and mark.at_s <= to_s end)
  local free_at, plot_width = {}, variant.width - 7.4 * variant.font
  return list.map(marks, function(mark)
    local text = #marks <= NAMED_MARKS_MAX and gnuplot.shorten(mark.text, 24) or ""
    local at = (mark.at_s - from_s) / (to_s - from_s)
    local width = (#text + 2) * 0.62 * variant.font / plot_width
    local is_left, lane = at + width > 1, 1
    local begin = is_left and at - width or at
    while text ~= "" and (free_at[lane] or -1) > begin do lane = lane + 1 end
    free_at[lane] = begin + width
    return { at = mark.at_s, lane = lane, text = text, is_left = is_left and 1 or 0 }
  end), #marks <= NAMED_MARKS_MAX and #free_at or 0
end

--- Returns the entries of the legend that are not curves. Each is something that the chart draws.
local function describe_symbols(never_runs, marks, limit_s)
  local texts = { never_runs > 0 and "x never, in " .. words.counted(never_runs, "run") or nil }
  texts[#texts + 1] = #marks > NAMED_MARKS_MAX and ("| %d stops and faults"):format(#marks) or nil
  texts[#texts + 1] = limit_s and "-- limit " .. format.seconds(limit_s)
  return table.concat(texts, "   ")
end

--- The events are those of the slowest curve, because other settings shift them.
local function draw_course(script, name, curves, has_legend, is_window, limit_s)
  local from_s, to_s, values, nevers = is_window and math.huge or 0, 0, { limit_s }, {}
  local slowest, never_runs, has_band = curves[1], 0, false
  for index, curve in ipairs(curves) do
    local rows = curve.points.rows
    if curve.points.peak_s > slowest.points.peak_s then slowest = curve end
    from_s, to_s = math.min(from_s, 0.99 * rows[1][1]), math.max(to_s, 1.02 * rows[#rows][1])
    for _, row in ipairs(rows) do
      list.extend(values, { table.unpack(row, 2) })
      has_band = has_band or row[3] < row[4]
    end
    for _, at_s in ipairs(curve.points.never_s) do
      nevers[#nevers + 1], values[#values + 1] = { at = at_s, lane = index }, math.huge
    end
    never_runs = never_runs + curve.points.never_runs
  end
  for _, mark in ipairs(not is_window and slowest.marks or {}) do
    to_s = math.max(to_s, mark.at_s)
  end
  local place = percentiles.delay_axis(script, values, true)
  script:line("$course << EOD")
  for _, curve in ipairs(curves) do
    local rows = curve.points.rows -- A single point is drawn as a short line.
    for index, row in ipairs(rows[2] and rows or { rows[1], rows[1] }) do
      script:line("%.6g %.5g %.5g %.5g", row[1] * (rows[2] and 1 or 0.98 + index / 100),
        place(row[2]), place(row[3]), place(row[4]))
    end
    script:line("\n")
  end
  script:line("EOD\nfrom_s = %.6e\nto_s = %.6e\nlimit_s = %.6e\nhas_band = %d", from_s, to_s,
    limit_s or -1, has_band and 1 or 0)
  script:columns("curve", curves, { "name", "colour", "dash" })
  script:columns("never", nevers, { "at", "lane" })
  for _, variant in ipairs(VARIANTS) do
    local marks, lanes = place_marks(slowest, from_s, to_s, variant)
    local symbols = describe_symbols(never_runs, marks, limit_s)
    local per_line = variant.is_narrow and 1 or 2
    local legend_lines = has_legend and (#curves + per_line - 1) // per_line or 0
    script:columns("mark", marks, { "at", "lane", "text", "is_left" })
    script:line("lanes = %d\nper_line = %d\nlegend_lines = %d\nsymbols = %s", lanes, per_line,
      legend_lines, gnuplot.quote(symbols))
    local lines = lanes + legend_lines + (symbols == "" and 0 or 1) + (variant.is_narrow and 1 or 0)
    script:draw("course", name, variant, (14 + 1.25 * lines) * variant.font)
  end
end

--- Draws DELAY-over-time and DELAY-percentiles for both delays, as far as the results have their data. Returns the
--- plot that a page shows first, which is the one over time if every side has it.
---@param script gnuplot.Script
---@param chart lag.Chart
---@param suffix string ends the names of the plots
---@param window string?
---@return { delay: string, kind: string }
function plots.draw(script, chart, suffix, window)
  local first = nil
  for key, delay in pairs(delays) do
    local courses = curves_of(chart.sides, key, "course")
    local curves = curves_of(chart.sides, key, "curve")
    local has_course = courses[1] and #courses >= #curves
    script:name_delay(delay)
    if has_course then
      draw_course(script, key .. "-over-time" .. suffix, courses, #chart.sides > 1, window ~= nil,
        key == chart.delay and chart.limit_s or nil)
    end
    if curves[1] then
      percentiles.draw(script, key .. "-percentiles" .. suffix, curves, VARIANTS)
    end
    if key == chart.delay then
      first = { delay = key, kind = has_course and "over-time" or "percentiles" }
    end
  end
  return assert(first)
end

--- Describes a plot for screen readers.
---@param plot { delay: string, kind: string }
---@return string
function plots.title(plot)
  return ("The %s %s. The tables have the numbers."):format(delays[plot.delay].name,
    plot.kind == "over-time" and "during the scenario" or "by percentile")
end

return plots
