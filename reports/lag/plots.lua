-- The script for the plots of a report over many runs: "lag" and "visible" for the slowest scenarios, "lag-N" and
-- "visible-N" for the Nth one, and "change" for a comparison.
local delays = require "reports.run.delays"
local document = require "reports.lag.document"
local gnuplot = require "reports.run.gnuplot"
local list = require "sim.base.lua.list"

local plots = {}

local CURVES_MAX = 8 -- the number of colours in style.gp

--- Plots the median run of each of some scenarios. One scenario alone also gets the band of its runs.
local function add_lag_plot(script, name, scenarios)
  local low_s, high_s = math.huge, 0
  script:name_delay(delays[scenarios[1].delay])
  script:line("$lags << EOD")
  for _, scenario in ipairs(scenarios) do
    local band = scenario.band
    for _, point in ipairs(band) do script:line("%.6g %.5g %.5g %.5g", table.unpack(point)) end
    script:line("\n")
    low_s, high_s = math.min(low_s, band[1][1]), math.max(high_s, band[#band][1] * 1.1)
  end
  script:line("EOD\nlow_s = %.6g\nhigh_s = %.6g", low_s, high_s)
  script:line("seeds = %d\narray names[%d]", scenarios[1].seeds, #scenarios)
  for index, scenario in ipairs(scenarios) do
    script:line("names[%d] = %s", index, gnuplot.quote(scenario.name))
  end
  local legend_rows = #scenarios > 1 and #scenarios or 0
  script:draw("lags", name, gnuplot.WIDE, 340 + 22 * ((legend_rows + 1) // 2))
  script:draw("lags", name, gnuplot.NARROW, 300 + 20 * legend_rows)
end

local CHANGES_MAX = 40
local FACTOR_MAX = 16 -- A change by a greater factor is drawn at the edge of the plot.
local COLOURS = {
  slower = 0xc8372d, faster = 0x2a8f5b, same = 0x5f6c7b, ["cannot tell"] = 0xd06a00,
}

local function clip(factor)
  return math.min(FACTOR_MAX, math.max(1 / FACTOR_MAX, factor or 0))
end

--- Plots how each metric changed, as a ratio of new to old. Absolute differences are skipped: they need another axis.
local function add_change_plot(script, report)
  local drawn, widest = {}, 1.25
  local changes = document.changes(report, { "slower", "faster", "same", "cannot tell" })
  for _, change in ipairs(changes) do
    local value, low, high = table.unpack(change.change)
    if change.gate.factor > 0 and value and low and #drawn < CHANGES_MAX then
      drawn[#drawn + 1] = change
      widest = math.max(widest, clip(high), 1 / clip(low))
    end
  end
  if #drawn == 0 then return end
  script:line("row_count = %d\narray row_names[%d]", #drawn, #drawn)
  for row, change in ipairs(drawn) do
    script:line("row_names[%d] = %s", row, gnuplot.quote(change.figure .. " " .. change.scenario))
  end
  script:line("$changes << EOD")
  for row, change in ipairs(drawn) do
    local value, low, high = table.unpack(change.change)
    script:line("%d %.6g %.6g %.6g %d", row - 1, clip(value), clip(low), clip(high),
      COLOURS[change.outcome])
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

---@param report lag.Report
---@param output report.Output
---@return gnuplot.Script
function plots.script(report, output)
  local script = gnuplot.script(output)
  for key, ranked in pairs { visible = report.ranked_visible, lag = report.ranked } do
    local slowest = list.map(ranked, function(samples) return samples.band and samples end)
    for _, samples in ipairs(slowest) do
      add_lag_plot(script, key .. "-" .. samples.index, { samples })
    end
    if slowest[1] then add_lag_plot(script, key, (list.head(slowest, CURVES_MAX))) end
  end
  add_change_plot(script, report)
  return script
end

return plots
