-- Writes the variables and data blocks for the plots of one run, from the data that files.lua has condensed.
local delays = require "reports.run.delays"
local files = require "reports.run.files"
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"

local plots = {}

-- Plot heights in lines of text, as pairs { height without the per-node rows (lanes), height of one lane }.
local HEIGHTS = {
  staleness = { wide = { 28.5, 2.15 }, narrow = { 28, 3.2 } },
  stages = { wide = { 8.4, 3.2 }, narrow = { 11.5, 3.9 } },
  distribution = { wide = { 30, 0 }, narrow = { 32, 0 } },
}

local function draw_plot_variants(script, kind, name, lane_count, variants)
  for _, variant in ipairs(variants) do
    local heights = HEIGHTS[kind][variant.is_narrow and "narrow" or "wide"]
    local lane_height = heights[2] * variant.font
    script:draw(kind, name, variant, heights[1] * variant.font + lane_height * lane_count,
      lane_height)
  end
end

--- Returns the name and the length in seconds of the unit in which an axis up to `highest_s` reads well.
local function axis_unit(highest_s)
  if highest_s < 1 then return "ms", 1e-3 end
  if highest_s < 600 then return "s", 1 end
  if highest_s < 3 * 3600 then return "min", 60 end
  if highest_s < 3 * 86400 then return "h", 3600 end
  return "days", 86400
end

local FAULTS_TEXT_MAX = 31

--- Returns "disk of reader-1" for faults of one kind and node, else "disk, clock", or "a fault" if that is too long.
local function name_faults(faults)
  local text, is_named, is_uniform = "", {}, #faults > 0 and faults[1].node ~= ""
  for _, fault in ipairs(faults) do
    if #text > FAULTS_TEXT_MAX then break end
    is_uniform = is_uniform and fault.kind == faults[1].kind and fault.node == faults[1].node
    if not is_named[fault.kind] then
      text, is_named[fault.kind] = text .. (text == "" and "" or ", ") .. fault.kind, true
    end
  end
  if is_uniform then text = faults[1].kind .. " of " .. faults[1].node end
  return (text == "" or #text > FAULTS_TEXT_MAX) and "a fault" or text
end

--- Adds a data row "from to lane state" for each stretch of time slots with the same state. State 0 is not drawn.
local function add_slots(script, slots, axis_end, lane)
  local from = 0
  for to, state in ipairs(slots) do
    if state ~= slots[to + 1] then
      if state ~= 0 then
        script:line("%.6g %.6g %d %d", from / #slots * axis_end, to / #slots * axis_end,
          lane, state)
      end
      from = to
    end
  end
end

local function add_staleness_plot_data(script, staleness, faults)
  local time_unit, time_scale = axis_unit(staleness.end_s)
  local stale_unit, stale_scale = axis_unit(staleness.highest_s)
  local axis_end, lanes, curves = staleness.end_s / time_scale, staleness.lanes, staleness.curves
  script:line("end = %.9g\nend_unit = '%s'", axis_end, time_unit)
  script:line("highest = %.9g\nhighest_unit = '%s'", staleness.highest_s / stale_scale, stale_unit)
  script:line("lane_count = %d", #lanes)
  script:line("array lane_names[%d]\narray lane_curves[%d]", #lanes, #lanes)
  for index, lane in ipairs(lanes) do
    local name = lane.node or (staleness.node_count - index + 1) .. " other nodes"
    script:line("lane_names[%d] = %s", index, gnuplot.quote(name))
    script:line("lane_curves[%d] = %d", index, lane.curve)
  end
  script:line("$curves << EOD")
  for _, curve in ipairs(curves) do
    for _, point in ipairs(curve.points) do
      script:line("%.9g %.9g", point[1] / time_scale, point[2] / stale_scale)
    end
    script:line("\n")
  end
  script:line("EOD\ncurve_count = %d", #curves > 0 and curves[#curves].number or 0)
  script:line("$lanes << EOD")
  for index, lane in ipairs(lanes) do add_slots(script, lane.slots, axis_end, index - 1) end
  for _, band in ipairs({ "down", "faults" }) do
    script:line("EOD\n$%s << EOD\n0 0 0 0", band) -- gnuplot rejects an empty block.
    add_slots(script, staleness[band], axis_end, 0)
  end
  script:line("EOD\nis_any_down = %d", staleness.is_any_down and 1 or 0)
  script:line("fault_count = %d\nfaults_text = %s", #faults, gnuplot.quote(name_faults(faults)))
end

local function add_stages_plot_data(script, stages, groups)
  script:line("array stages[%d]", #stages)
  for index, stage in ipairs(stages) do
    script:line("stages[%d] = '%s'", index, stage.description)
  end
  script:line("group_count = %d\narray group_names[4]\narray group_bounds[4]", #groups)
  for index, group in ipairs(groups) do
    script:line("group_names[%d] = '%s'", index, group.name)
    script:line("group_bounds[%d] = 'up to %s'", index, format.seconds(group.slowest_s))
  end
  script:line("$shares << EOD")
  for index, group in ipairs(groups) do
    local from = 0
    for stage, share in ipairs(group.shares) do
      script:line("%d %.6f %.6f %d", index - 1, 100 * from, 100 * (from + share), stage - 1)
      from = from + share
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

local function add_distribution_plot_data(script, samples)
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
  script:line("EOD\narray node_names[8]\narray node_colours[8]")
  for index, curve in ipairs(nodes) do
    script:line("node_colours[%d] = %d", index, curve.colour)
    script:line("node_names[%d] = %s", index, gnuplot.quote(curve.node))
  end
  script:line("node_count = %d", #nodes)
end

local function begin_script(run, output, variants)
  local script = gnuplot.script(output)
  local scenario = type(run.result.scenario) == "string" and run.result.scenario or "?"
  script:line("run_title = %s", gnuplot.quote(scenario:sub(1, 120) .. ", seed " .. run.seed))
  if run.staleness then
    add_staleness_plot_data(script, run.staleness, run.faults)
    draw_plot_variants(script, "staleness", "staleness", #run.staleness.lanes, variants)
  end
  return script
end

local function draw_delay(script, delay, samples, variants)
  script:name_delay(delay)
  if #samples.groups > 0 then
    add_stages_plot_data(script, samples.stages, samples.groups)
    draw_plot_variants(script, "stages", delay.plots.stages, #samples.groups, variants)
  end
  if samples.distribution then
    add_distribution_plot_data(script, samples)
    draw_plot_variants(script, "distribution", delay.plots.distribution, 0, variants)
  end
end

--- Draws each plot that has data as NAME.svg, NAME-narrow.svg and NAME.png. Returns a warning if gnuplot could not.
---@param run run.Run
---@param pods table<string, string|false> the pods of the nodes
---@param output report.Output
---@return string?
function plots.draw(run, pods, output)
  for _, rows in ipairs { (run.staleness or {}).lanes or {},
    (run.lag.distribution or {}).nodes or {}, (run.visible.distribution or {}).nodes } do
    for _, row in ipairs(rows) do row.node = pods[row.node] or row.node end
  end
  local variants = { gnuplot.WIDE, gnuplot.NARROW, gnuplot.PNG }
  local script = begin_script(run, output, variants)
  for key, delay in pairs(delays) do draw_delay(script, delay, run[key], variants) end
  return script:run()
end

--- Draws only staleness.svg and staleness-narrow.svg. Returns a warning if gnuplot could not.
---@param run run.Run
---@param output report.Output
---@return string?
function plots.draw_staleness(run, output)
  files.read_staleness(run, output)
  return begin_script(run, output, { gnuplot.WIDE, gnuplot.NARROW }):run()
end

--- Removes the narrow plots, which are of no use outside a page.
---@param output report.Output
function plots.remove_narrow(output)
  output.remove("staleness" .. gnuplot.NARROW.ending)
  for _, delay in pairs(delays) do
    for _, name in pairs(delay.plots) do output.remove(name .. gnuplot.NARROW.ending) end
  end
end

plots.STALENESS_DESCRIPTION = "Staleness of nodes over time, and when each was down, not ready, \z
  ready, or ready but behind. The table below has the numbers."

return plots
