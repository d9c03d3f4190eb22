-- The script for the plots of a report over many runs: "lags-N" for the Nth scenario, and "change" for a comparison.
local document = require "reports.lag.document"
local gnuplot = require "reports.run.gnuplot"

local plots = {}

local function add_lag_plot(script, scenario)
  local band = scenario.band
  script:line("$lags << EOD")
  for _, point in ipairs(band) do script:line("%.6g %.5g %.5g %.5g", table.unpack(point)) end
  script:line("EOD\nlow_s = %.6g\nhigh_s = %.6g", band[1][1], band[#band][1] * 1.1)
  script:line("seeds = %d", scenario.seeds)
  script:draw("lags", "lags-" .. scenario.index, gnuplot.WIDE, 400)
  script:draw("lags", "lags-" .. scenario.index, gnuplot.NARROW, 360)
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
  for _, scenario in ipairs(report.scenarios) do
    if scenario.band then add_lag_plot(script, scenario) end
  end
  add_change_plot(script, report)
  return script
end

return plots
