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
local KEY_LINES_MAX = 3 -- Each line of the key names several marks.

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

--- Numbers the marks. Sides share a number for the same step.
local function number_marks(curves)
  local numbers, texts = {}, {}
  for _, curve in ipairs(curves) do
    for _, mark in ipairs(curve.marks) do
      if not numbers[mark.text] then
        numbers[mark.text] = #texts + 1
        texts[#texts + 1] = ("%d %s"):format(#texts + 1, gnuplot.shorten(mark.text, 32))
      end
    end
  end
  return numbers, texts
end

local function wrap_key(texts, letters_max)
  local lines = {}
  for _, text in ipairs(texts) do
    local last = lines[#lines]
    if last and #last.text + #text + 6 <= letters_max then
      last.text = last.text .. ", " .. text
    elseif #lines < KEY_LINES_MAX then
      lines[#lines + 1] = { text = text }
    else
      last.text = last.text .. " ..."
      break
    end
  end
  return lines
end

--- Returns the marks of all sides. A number is omitted if it would touch the one before it.
local function place_marks(curves, numbers, from_s, to_s, variant)
  local placed = {}
  for lane, curve in ipairs(curves) do
    local free_s = -math.huge
    for _, mark in ipairs(curve.marks) do
      if mark.at_s >= from_s and mark.at_s <= to_s then
        placed[#placed + 1] = { at = mark.at_s, lane = lane,
          text = mark.at_s >= free_s and tostring(numbers[mark.text]) or "" }
        if mark.at_s >= free_s then free_s = mark.at_s + 24 * (to_s - from_s) / variant.width end
      end
    end
  end
  return placed
end

local function draw_course(script, name, curves, is_window)
  local from_s, to_s, values, nevers = is_window and math.huge or 0, 0, {}, {}
  local slowest = 1 -- The marks of this curve continue through the chart.
  for index, curve in ipairs(curves) do
    local rows, peak_s, never_runs = curve.points.rows, curve.points.peak_s, curve.points.never_runs
    if peak_s > curves[slowest].points.peak_s then slowest = index end
    from_s, to_s = math.min(from_s, 0.99 * rows[1][1]), math.max(to_s, 1.02 * rows[#rows][1])
    for _, mark in ipairs(is_window and {} or curve.marks) do to_s = math.max(to_s, mark.at_s) end
    for _, row in ipairs(rows) do list.extend(values, { table.unpack(row, 2) }) end
    for _, at_s in ipairs(curve.points.never_s) do
      nevers[#nevers + 1], values[#values + 1] = { at = at_s, lane = index }, math.huge
    end
    curve.peak = "typical peak: " .. format.seconds(peak_s)
      .. (never_runs > 0 and "; never in " .. words.counted(never_runs, "run") or "")
  end
  local place = percentiles.delay_axis(script, values, true)
  script:line("$course << EOD")
  for _, curve in ipairs(curves) do
    for _, row in ipairs(curve.points.rows) do
      script:line("%.6g %.5g %.5g %.5g", row[1], place(row[2]), place(row[3]), place(row[4]))
    end
    script:line("\n")
  end
  script:line("EOD\nfrom_s = %.6e\nto_s = %.6e\nslowest = %d", from_s, to_s, slowest)
  script:columns("curve", curves, { "name", "peak", "colour", "dash" })
  script:columns("never", nevers, { "at", "lane" })
  local numbers, texts = number_marks(curves)
  for _, variant in ipairs(VARIANTS) do
    local marks = place_marks(curves, numbers, from_s, to_s, variant)
    local key = wrap_key(marks[1] and texts or {}, variant.is_narrow and 50 or 110)
    local lines = #curves * ((variant.is_narrow and 2 or 1) + (marks[1] and 1 or 0)) + #key
    script:columns("mark", marks, { "at", "lane", "text" })
    script:columns("key", key, { "text" })
    script:draw("course", name, variant, (20 + 1.3 * lines) * variant.font)
  end
end

--- Draws DELAY-over-time and DELAY-percentiles for both delays, as far as the results have their data.
---@param script gnuplot.Script
---@param sides lag.Side[]
---@param suffix string ends the names of the plots
---@param is_window boolean
function plots.draw(script, sides, suffix, is_window)
  for key, delay in pairs(delays) do
    local courses, curves = curves_of(sides, key, "course"), curves_of(sides, key, "curve")
    script:name_delay(delay)
    if courses[1] then draw_course(script, key .. "-over-time" .. suffix, courses, is_window) end
    if curves[1] then
      percentiles.draw(script, key .. "-percentiles" .. suffix, curves, VARIANTS)
    end
  end
end

--- Explains the chart over time, and names the sides that it lacks.
---@param sides lag.Side[]
---@param key "visible"|"lag"
---@return string?
function plots.caption(sides, key)
  local absent = list.map(sides, function(side)
    return curves_of({ side }, key, "curve")[1] and not curves_of({ side }, key, "course")[1]
  end)
  local spans = list.group(list.map(curves_of(sides, key, "course"),
    function(curve) return format.seconds(curve.points.span_s) end), tostring)
  local parts = { spans[1] and ("Each point is the longest wait of the %s in the %s before it. \z
    A dot marks waits that never ended in some run. A line ends with its load. The typical \z
    peak, and the time of any numbered stop or fault, are medians over the seeds.")
    :format(key == "lag" and "copies due" or "writes acknowledged",
      table.concat(list.map(spans, function(alike) return alike[1] end), " or ")) }
  parts[#parts + 1] = absent[1] and ("%d of %d settings have no curve over time, because traces \z
    and older sweeps do not record one."):format(#absent, #sides)
  return parts[1] and table.concat(parts, " ")
end

return plots
