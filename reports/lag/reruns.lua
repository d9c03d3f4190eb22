-- Draws the timeline of a scenario's worst run, which sim/tools/search/rerun.c has run again. A comparison adds the
-- run of the baseline with the same seed.
local files = require "reports.run.files"
local gnuplot = require "reports.run.gnuplot"
local list = require "sim.base.lua.list"
local read_result = require "reports.run.result".read
local timeline = require "reports.run.timeline"
local timeline_plot = require "reports.run.timeline_plot"

local reruns = {}

local function read_timeline(side, output)
  local result = side.rerun_folder and read_result(side.rerun_result, {})
  return result and timeline.condense(files.read_history(output, side.rerun_folder, result.names),
    result, side.is_healthy and side.is_rerun_exact)
end

--- Returns why the baseline's run cannot be drawn, or nil if it can.
local function baseline_obstacle(old)
  if not old.example then return "it has no run with this seed." end
  if not old.rerun_folder then return old.rerun_problem or "its run could not be reproduced." end
  if old.is_rerun_exact then return nil end
  return "this replisim does not reproduce its run, because the program or the scenario has \z
    changed. To see it, run its command below with --out and the earlier version."
end

--- Adds the timelines with equal axes, or says why one is missing.
---@param page html.Page
---@param scenario lag.Scenario
---@param output report.Output
---@return string? warning if gnuplot is missing or failed
function reruns.put(page, scenario, output)
  local old = scenario.baseline
  local obstacle = old and baseline_obstacle(old)
  page:paragraph("soft", scenario.rerun_problem and "No timeline: " .. scenario.rerun_problem)
  page:paragraph("soft", scenario.rerun_folder and not scenario.is_rerun_exact and "The timeline \z
    shows a different run than the tables: replisim or the scenario has changed since the results \z
    were written." or nil)
  page:paragraph("soft", obstacle and "No timeline of the baseline: " .. obstacle)
  local sides = list.filter({
    { title = "Before", old and not obstacle and read_timeline(old, output) },
    { title = "After", read_timeline(scenario, output) },
  }, function(side) return side[1] end)
  local script = gnuplot.script(output)
  local axes = timeline_plot.axes(list.map(sides, function(side) return side[1] end))
  for _, side in ipairs(sides) do
    side.figure =
      timeline_plot.draw(script, side.title, side[1], axes, { gnuplot.WIDE, gnuplot.NARROW })
  end
  local warning = script:run()
  for index, side in ipairs(warning and {} or sides) do
    if old then page:put("<h3>%s: seed %s</h3>\n", side.title, tostring(scenario.example.seed)) end
    timeline_plot.put(page, output, side.figure)
    page:paragraph("soft", index == #sides and side.figure.about or nil)
  end
  for _, name in ipairs(script.files) do output.remove(name) end
  return warning
end

return reruns
