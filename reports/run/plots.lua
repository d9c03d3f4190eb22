-- Writes the variables and data blocks for the plots of one run, from the data that files.lua has condensed.
local delays = require "reports.run.delays"
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"
local list = require "sim.base.lua.list"
local palette = require "reports.run.palette"
local timeline_plot = require "reports.run.timeline_plot"

local plots = {}

local VARIANTS = { gnuplot.WIDE, gnuplot.NARROW, gnuplot.PNG }

-- Plot heights in lines of text, as pairs { height without the rows (lanes), height of one lane }.
local HEIGHTS = {
  stages = { wide = { 3.8, 1.7 }, narrow = { 3.8, 2.9 } },
  distribution = { wide = { 30, 0 }, narrow = { 32, 0 } },
}

local function draw_plot_variants(script, kind, name, lane_count)
  for _, variant in ipairs(VARIANTS) do
    local heights = HEIGHTS[kind][variant.is_narrow and "narrow" or "wide"]
    local lane_height = heights[2] * variant.font
    script:draw(kind, name, variant, heights[1] * variant.font + lane_height * lane_count,
      lane_height)
  end
end

local function add_stages_plot_data(script, stages, groups)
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
end

--- A logarithmic axis shows a lag of zero as 1 us.
local function shown_lag_s(point)
  return math.max(point[1], 1e-6)
end

local function add_lag_curve_points(script, points)
  for _, point in ipairs(points) do
    script:line(point[2] == 0 and "%.9f 0" or "%.9f %.6f", shown_lag_s(point), point[2])
  end
end

local function add_distribution_plot_data(script, samples, pods)
  local all, nodes = samples.distribution.all, samples.distribution.nodes
  table.sort(nodes, function(a, b) return a.node < b.node end)
  script:line("sample_count = %d\nunbounded_count = %d", samples.count, samples.missing_count)
  script:line("$all << EOD")
  add_lag_curve_points(script, all)
  -- Pass the extremes explicitly: gnuplot's `stats` command would ignore values outside the previous plot's axis range.
  script:line("EOD\nfastest = %.9f\nslowest = %.9f", shown_lag_s(all[1]), shown_lag_s(all[#all]))
  script:line("$nodes << EOD")
  for _, curve in ipairs(nodes) do
    add_lag_curve_points(script, curve.points)
    script:line("\n")
  end
  script:line("EOD")
  script:columns("node", list.map(nodes, function(curve)
    local style = palette.node(curve.node)
    return { name = pods[curve.node] or curve.node, colour = style.colour, dash = style.dash }
  end), { "name", "colour", "dash" })
end

local function draw_delay(script, delay, samples, pods)
  script:name_delay(delay)
  if #samples.groups > 0 then
    add_stages_plot_data(script, samples.stages, samples.groups)
    draw_plot_variants(script, "stages", delay.plots.stages, #samples.stages)
  end
  if samples.distribution then
    add_distribution_plot_data(script, samples, pods)
    draw_plot_variants(script, "distribution", delay.plots.distribution, 0)
  end
end

--- Draws each plot that has data as NAME.svg, NAME-narrow.svg and NAME.png.
---@param run run.Run
---@param pods table<string, string|false> the pods of the nodes
---@param output report.Output
---@return timeline.Figure? figure that of the timeline, whose files are named "staleness"
---@return string? warning if gnuplot is missing or failed
function plots.draw(run, pods, output)
  local script = gnuplot.script(output)
  local figure = run.timeline and timeline_plot.draw(script, "staleness", run.timeline,
    timeline_plot.axes { run.timeline }, VARIANTS)
  for key, delay in pairs(delays) do draw_delay(script, delay, run[key], pods) end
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
