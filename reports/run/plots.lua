-- Writes the variables and data blocks for the plots of one run, from the data that files.lua has condensed.
local delays = require "reports.run.delays"
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"
local list = require "sim.base.lua.list"
local palette = require "reports.run.palette"
local percentiles = require "reports.run.percentiles"
local timeline_plot = require "reports.run.timeline_plot"

local plots = {}

local VARIANTS = { gnuplot.WIDE, gnuplot.NARROW, gnuplot.PNG }

local function draw_stages(script, name, stages, groups)
  script:array("stages", list.map(stages, function(stage) return stage.description end))
  script:array("group_names", list.map(groups, function(group) return group.name end))
  script:array("group_bounds",
    list.map(groups, function(group) return format.seconds(group.slowest_s) end))
  script:line("$shares << EOD")
  for column, group in ipairs(groups) do
    for row, share in ipairs(group.shares) do
      script:line("%d %d %.6f", column - 1, row - 1, share)
    end
  end
  script:line("EOD")
  for _, variant in ipairs(VARIANTS) do
    local lane_height = (variant.is_narrow and 2.9 or 1.7) * variant.font
    script:draw("stages", name, variant, 3.8 * variant.font + lane_height * #stages, lane_height)
  end
end

local function draw_distribution(script, name, samples, names)
  local nodes = list.sort_by(samples.distribution.nodes, function(curve) return curve.node end)
  local curves = list.map(nodes[2] and nodes or {}, function(curve)
    return list.copy(palette.node(curve.node),
      { name = names[curve.node], points = curve.points, count = curve.count })
  end)
  table.insert(curves, { name = nodes[1] and "all nodes" or "all", colour = palette.light.ink,
    dash = 1, points = samples.distribution.all, count = samples.count })
  percentiles.draw(script, name, curves, VARIANTS)
end

local function draw_delay(script, delay, samples, names)
  script:name_delay(delay)
  if #samples.groups > 0 then
    draw_stages(script, delay.plots.stages, samples.stages, samples.groups)
  end
  if samples.distribution then
    draw_distribution(script, delay.plots.distribution, samples, names)
  end
end

--- Draws each plot that has data as NAME.svg, NAME-narrow.svg and NAME.png.
---@param run run.Run
---@param names pod_names.Names
---@param output report.Output
---@return timeline.Figure? figure that of the timeline, whose files are named "staleness"
---@return string? warning if gnuplot is missing or failed
function plots.draw(run, names, output)
  local script = gnuplot.script(output)
  local figure = run.timeline and timeline_plot.draw(script, "staleness", run.timeline,
    timeline_plot.axes { run.timeline }, VARIANTS)
  for key, delay in pairs(delays) do draw_delay(script, delay, run[key], names) end
  return figure, script:run()
end

--- Removes the narrow plots, which are of no use outside a page.
---@param output report.Output
function plots.remove_narrow(output)
  output.remove("staleness" .. gnuplot.NARROW.ending)
  for _, delay in pairs(delays) do
    for _, name in pairs(delay.plots) do output.remove(name .. gnuplot.NARROW.ending) end
  end
end

return plots
