-- Draws the studies of a report (varied.lua), and puts them into its page.
local document = require "reports.lag.document"
local gnuplot = require "reports.run.gnuplot"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local palette = require "reports.run.palette"
local varied_words = require "reports.lag.varied_words"

local varied_page = {}

local DRAWN_STUDIES_MAX = 20

local function quantile(key)
  return function(scenario)
    local samples = scenario.visible or scenario
    return samples.copies > 0 and samples.lag[key]
  end
end

--- Each function returns the estimate of a scenario, or nothing. `second` is drawn only if one key is varied.
local MEASURES = {
  { name = "delay", label = "p99", of = quantile("p99"), second_label = "p50",
    second = quantile("p50") },
  { name = "busy", label = "busiest resource", title = "Use of the busiest resource", top = 105,
    of = function(scenario)
      return scenario.load and scenario.load.busiest and { 100 * scenario.load.busiest.busy }
    end },
  { name = "recovery", label = "recovery", title = "Time to recover from the loss of a pod",
    of = function(scenario)
      local recovery = scenario.recovery
      return recovery and recovery.unfinished_runs == 0 and recovery.seconds
    end },
}

--- Returns the position of each value of the axis, from 0 to 1, and a function that places a load. The key of the load
--- is drawn to scale, and any other in the order of its values.
local function place_values(study, key)
  local tics = list.map(list.group(study.points, function(point) return point.values[key] end),
    function(same) return { name = same[1].values[key], load = same[1].scenario.load } end)
  local is_scaled = study.load_key and #list.map(tics, function(tic) return tic.load end) == #tics
  local low, high = math.huge, -math.huge
  for index, tic in ipairs(tics) do
    tic.at = is_scaled and document.weight(tic.load) or index
    low, high = math.min(low, tic.at), math.max(high, tic.at)
  end
  local scale = is_scaled and low > 0 and high > 20 * low and math.log or function(x) return x end
  local function place(weight)
    return high > low and (scale(weight) - scale(low)) / (scale(high) - scale(low)) or 0.5
  end
  for _, tic in ipairs(tics) do tic.at = place(tic.at) end
  return list.sort_by(tics, function(tic) return tic.at end), is_scaled and place
end

local function new_curve(series, key, tics, estimate_of)
  local curve, by_value = {}, {}
  for _, point in ipairs(series) do by_value[point.values[key]] = point.scenario end
  for _, tic in ipairs(tics) do
    local scenario = by_value[tic.name]
    local estimate = scenario and estimate_of(scenario)
    if estimate and estimate[1] and estimate[1] < math.huge then
      local high = estimate[3] and estimate[3] < math.huge and estimate[3] or estimate[1]
      curve[#curve + 1] = { tic.at, estimate[1], estimate[2] or estimate[1], high,
        scenario.load and scenario.load.growing_runs > 0 and 1 or 0 }
    end
  end
  return curve
end

local function curves_of(study, key, tics, measure)
  local curves = {}
  local function add(series, estimate_of, name, colour, dash)
    local curve = new_curve(series, key, tics, estimate_of)
    curve.name, curve.colour, curve.dash = name, colour, dash
    curves[#curves + 1] = curve[1] and curve
  end
  if #study.keys == 1 then
    add(study.points, measure.of, measure.label, palette.light.ink, 1)
    if measure.second then
      add(study.points, measure.second, measure.second_label, palette.light.neutral, 2)
    end
    return curves
  end
  for index, series in ipairs((list.head(document.series(study.points, key), #palette.SERIES))) do
    add(series, measure.of, study.keys[3 - key] .. "=" .. series[1].values[3 - key],
      palette.SERIES[index], palette.DASHES[index])
  end
  return curves
end

local function title_of(study, measure)
  local delay = study.points[1].scenario.visible and "Time until visible" or "Lag"
  return measure.title or delay .. (study.keys[2] and ", p99" or "")
end

--- Adds the points and the vertical axis, and returns its unit. Times that differ widely get a logarithmic axis.
local function add_points(script, curves, measure)
  local low, high = math.huge, 1e-6
  for _, curve in ipairs(curves) do
    for _, point in ipairs(curve) do
      for at = 2, 4 do point[at] = math.max(point[at], 1e-6) end
      low, high = math.min(low, point[3]), math.max(high, point[4])
    end
  end
  local is_logarithmic = not measure.top and high > 10 * low
  local scale = not measure.top and not is_logarithmic and high < 1 and 1000 or 1
  script:line("$points << EOD")
  for _, curve in ipairs(curves) do
    for _, point in ipairs(curve) do
      script:line("%.6g %.6g %.6g %.6g %d", point[1], point[2] * scale, point[3] * scale,
        point[4] * scale, point[5])
    end
    script:line("\n")
  end
  script:line("EOD\nlow = %.6g\nhigh = %.6g\nis_logarithmic = %d", is_logarithmic and low / 2 or 0,
    measure.top or high * (is_logarithmic and 2 or 1.1 * scale), is_logarithmic and 1 or 0)
  return measure.top and "%" or is_logarithmic and "logarithmic" or scale == 1 and "s" or "ms"
end

local function plot_name(index, measure) return ("varied-%d-%s"):format(index, measure.name) end

local function draw_study(script, study, index)
  local key = study.load_key or 1
  local tics, place = place_values(study, key)
  local capacity = #study.keys == 1 and study.capacities[1]
  local limit_at = place and capacity and capacity.bytes_per_s and capacity.sustained
    and capacity.exceeded and place(document.weight(capacity))
  for _, measure in ipairs(MEASURES) do
    local curves = curves_of(study, key, tics, measure)
    if curves[1] then
      local title =
        ("%s (%s)"):format(title_of(study, measure), add_points(script, curves, measure))
      script:columns("curve", curves, { "name", "colour", "dash" })
      script:columns("tic", tics, { "name", "at" })
      script:line("measure = %s\nkey = %s\nlimit_at = %.6g", gnuplot.quote(title),
        gnuplot.quote(study.keys[key]), limit_at or -1)
      for variant, rows in pairs { WIDE = (#curves + 1) // 2, NARROW = #curves } do
        script:line("legend_rows = %d", rows)
        script:draw("varied", plot_name(index, measure), gnuplot[variant],
          (measure.second and 320 or 250) + 22 * rows)
      end
    end
  end
end

--- Adds the plots of the studies to a script.
---@param script gnuplot.Script
---@param report lag.Report
function varied_page.draw(script, report)
  for index, study in ipairs((list.head(report.studies, DRAWN_STUDIES_MAX))) do
    if #study.points > 2 then draw_study(script, study, index) end
  end
end

local function put_legend(page, study)
  local series_count = #document.series(study.points, study.load_key or 1)
  page:paragraph("soft", "Bars are 95 % confidence intervals, and a red cross marks a growing \z
    backlog. What never ended is only in the table." .. (series_count > #palette.SERIES
    and (" The plots show the first %d curves."):format(#palette.SERIES) or ""))
end

--- Adds the conclusions, plots and table of each study.
---@param page html.Page
---@param report lag.Report
---@param output report.Output
---@param shown lag.Study? the one whose table the page has already
function varied_page.put(page, report, output, shown)
  for index, study in ipairs(report.studies) do
    if report.studies[2] or not report.is_study then
      page:put("<h2>%s%s</h2>\n", varied_words.title(study),
        study.params == "" and "" or ", " .. study.params)
    end
    if study ~= shown then grid.put(page, varied_words.table(study, true)) end
    page:paragraph("soft", '"Per node" is the time until one node can return a write. Each value \z
      links to its details, and to the timeline of its worst run.')
    for _, sentences in ipairs(varied_words.conclusions(study, tostring)) do
      page:put('<p class="answer"><strong>%s</strong> %s</p>\n', sentences[1],
        table.concat(sentences, " ", 2))
    end
    for _, measure in ipairs(MEASURES) do
      gnuplot.put_figure(page, output, output.folder .. "/" .. plot_name(index, measure),
        title_of(study, measure) .. " for each value. The table has the numbers.")
    end
    if #study.points > 2 then put_legend(page, study) end
    page:rows { { "note", { varied_words.note(report, study) } } }
  end
end

return varied_page
