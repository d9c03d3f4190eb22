-- The script for the plots of a report over many runs: "lag" and "visible" for the slowest scenarios, "lag-N" and
-- "visible-N" for the Nth one and its baseline, and "change" for a comparison.
local delays = require "reports.run.delays"
local document = require "reports.lag.document"
local gnuplot = require "reports.run.gnuplot"
local list = require "sim.base.lua.list"
local palette = require "reports.run.palette"

local plots = {}

--- Returns the curves of one scenario, each with the band of its runs: that of the baseline first, if there is one.
local function curves_of(samples, old)
  local function curve(side, name, colour, dash)
    return side and side.band and { band = side.band, colour = colour, dash = dash, name = name,
      band_name = side.seeds < 2 and "" or side.seeds < 20 and "all runs" or "90 % of all runs" }
  end
  local before = curve(old, "before", palette.light.neutral, 2)
  local now = curve(samples, before and "now" or samples.seeds > 1 and "median run" or "the run",
    palette.light.ink, 1)
  return before and { before, now } or { now }
end

--- Plots the median run of each curve.
local function add_lag_plot(script, name, delay, curves)
  local low_s, high_s = math.huge, 0
  script:name_delay(delay)
  script:line("$lags << EOD")
  for _, curve in ipairs(curves) do
    local band = curve.band
    for _, point in ipairs(band) do script:line("%.6g %.5g %.5g %.5g", table.unpack(point)) end
    script:line("\n")
    low_s, high_s = math.min(low_s, band[1][1]), math.max(high_s, band[#band][1] * 1.1)
  end
  script:line("EOD\nlow_s = %.6g\nhigh_s = %.6g", low_s, high_s)
  script:columns("curve", curves, { "name", "band_name", "colour", "dash" })
  local legend_rows = #curves > 1 and #curves or 0
  script:draw("lags", name, gnuplot.WIDE, 340 + 22 * ((legend_rows + 1) // 2))
  script:draw("lags", name, gnuplot.NARROW, 300 + 20 * legend_rows)
end

local CHANGES_MAX = 40
local FACTOR_MAX = 16 -- A change by a greater factor is drawn at the edge of the plot.
local COLOURS = { slower = "bad", faster = "good", same = "neutral", ["cannot tell"] = "warn" }

local function clip(factor)
  return math.min(FACTOR_MAX, math.max(1 / FACTOR_MAX, factor or 0))
end

--- Plots how each metric changed, as a ratio of new to old. Absolute differences are skipped: they need another axis.
--- With too few seeds, a change has no interval.
local function add_change_plot(script, report)
  local drawn, widest = {}, 1.25
  local changes = document.changes(report, { "slower", "faster", "same", "cannot tell" })
  for _, change in ipairs(changes) do
    local value, low, high = table.unpack(change.change)
    if change.gate.factor > 0 and value and #drawn < CHANGES_MAX then
      drawn[#drawn + 1] = change
      widest = math.max(widest, clip(high or value), 1 / clip(low or value))
    end
  end
  if #drawn == 0 then return end
  script:columns("row", list.map(drawn,
    function(change) return { names = change.figure .. " " .. change.scenario } end), { "names" })
  script:line("$changes << EOD")
  for row, change in ipairs(drawn) do
    local value, low, high = table.unpack(change.change)
    script:line("%d %.6g %.6g %.6g %d", row - 1, clip(value), clip(low or value),
      clip(high or value), tonumber(palette.light[COLOURS[change.outcome]]:sub(2), 16))
  end
  script:line("EOD\n$limits << EOD")
  for row, change in ipairs(drawn) do
    local factor = clip(change.gate.factor)
    script:line("%.6g %.6g %.1f", 1 / factor, factor, row - 1.5)
  end
  script:line("EOD\nlow = %.6g\nhigh = %.6g", 1 / widest / 1.1, widest * 1.1)
  script:draw("change", "change", gnuplot.WIDE, 5 * gnuplot.WIDE.font + 26 * #drawn)
  script:draw("change", "change", gnuplot.NARROW, 5 * gnuplot.NARROW.font + 44 * #drawn)
end

--- Numbers the scenarios that are slowest in either delay, so that each has the same style in both plots.
local function number_slowest(report)
  local numbers, count = {}, 0
  for rank = 1, #palette.SERIES do
    for _, ranked in ipairs { report.ranked_visible, report.ranked } do
      if ranked[rank] and not numbers[ranked[rank].index] and count < #palette.SERIES then
        numbers[ranked[rank].index], count = count + 1, count + 1
      end
    end
  end
  return numbers
end

---@param report lag.Report
---@param output report.Output
---@return gnuplot.Script
function plots.script(report, output)
  local script, numbers = gnuplot.script(output), number_slowest(report)
  for key, ranked in pairs { visible = report.ranked_visible, lag = report.ranked } do
    local slowest = list.map(ranked, function(samples) return samples.band and samples end)
    local overview = {}
    for _, samples in ipairs(slowest) do
      local old, number = report.scenarios[samples.index].baseline, numbers[samples.index]
      local curves = curves_of(samples, key == "visible" and old and old.visible or old)
      add_lag_plot(script, key .. "-" .. samples.index, delays[key], curves)
      if #report.scenarios == 1 then
        overview = curves
      elseif number then
        overview[#overview + 1] = { band = samples.band, name = samples.name, band_name = "",
          colour = palette.SERIES[number], dash = palette.DASHES[number] }
      end
    end
    if overview[1] then add_lag_plot(script, key, delays[key], overview) end
  end
  add_change_plot(script, report)
  return script
end

return plots
