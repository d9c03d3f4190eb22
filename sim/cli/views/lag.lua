-- Delays and outages in the summaries of a run and of a sweep. A delay of nil is infinite.
local clients = require "reports.run.clients"
local delays = require "reports.run.delays"
local format = require "sim.base.lua.format"
local lag_sections = require "reports.run.lag_sections"
local list = require "sim.base.lua.list"
local load = require "reports.run.load"
local results = require "reports.run.result"
local terminal = require "sim.cli.views.terminal"
local lag = {}

local SCENARIOS_SHOWN, PRIMARIES_SHOWN = 6, 4
local REFILLS = { key = "refill", label = "refill", text = "nodes refilled lost copies" }

local function unusual_ends(delay)
  return {
    { "missing", "red", delay.never },
    { "after_story", "red", delay.done .. " only in the final checks" },
    { "cut_short", "red", "still waiting when their node or rows were removed" },
    { "superseded", "plain", "replaced before they arrived" },
    { "deleted", "plain", "deleted before they arrived" },
    { "retired", "plain", "for nodes that were removed" },
  }
end

--- Returns the quantiles of a delay, the number of its samples, and how many of them ended in each unusual way.
local function describe_totals(out, delay, totals)
  local counted = terminal.count(totals.count, delay.sample, delay.samples)
  local text = ("%s of %s %s"):format(out.paint("red", "none"), counted, delay.done)
  if totals.arrived + totals.after_story > 0 then
    local quantiles = terminal.map({ "p50", "p90", "p99", "max" }, function(key)
      local seconds = totals[key]
      return key .. " " .. (seconds and format.seconds(seconds) or out.paint("red", "never"))
    end)
    text = table.concat(quantiles, ", ") .. "; " .. counted
  end
  for _, row in ipairs(unusual_ends(delay)) do
    local count = totals[row[1]] or 0
    if count > 0 then text = text .. ", " .. out.paint(row[2], count .. " " .. row[3]) end
  end
  return text
end

--- Prints the stages that took at least 1 % of the time. The time window named "" is the whole run.
local function print_stages(out, label, stages, rows)
  local seconds, total = {}, 0
  for _, row in ipairs(rows) do
    if row.window == "" then
      seconds[row.stage], total = (seconds[row.stage] or 0) + row.seconds, total + row.seconds
    end
  end
  local shares = terminal.map(stages, function(stage)
    local share = 100 * (seconds[stage.key] or 0) / total
    return share >= 1 and ("%s %.0f %%"):format(stage.description, share)
  end)
  if total > 0 then out.raw("  %-12s %s", label, table.concat(shares, ", ")) end
end

local function print_visible(out, result)
  local visible = result.visible_seconds
  if visible.count == 0 then
    return out.raw("  visible      no acknowledged write had to become visible")
  end
  out.raw("  visible      %s", describe_totals(out, delays.visible, visible))
  print_stages(out, "  stages", result.stage_names.visible, result.visible_stages)
end

local function print_lag(out, result)
  local refills = result.refill_seconds
  if result.lag_seconds.count > 0 then
    out.raw("  lag          %s", describe_totals(out, delays.lag, result.lag_seconds))
    print_stages(out, "lag stages", result.stage_names.lag, result.stages)
  elseif refills.count == 0 then
    out.raw("  lag          no file %s copied to another node",
      result.lost.count > 0 and "was" or "had to be")
  end
  if refills.count > 0 then
    out.raw("  refill       time to refill after a loss: %s",
      describe_totals(out, delays.lag, refills))
  end
end

--- Prints the primary writers, if there were several.
local function print_primaries(out, primaries)
  local previous
  local shown, rest = terminal.head(terminal.map(primaries, function(span)
    local text = previous and ("%s from %.3f s"):format(span.node, span.from_s) or span.node
    if span.node == previous then return nil end
    previous = span.node
    return text
  end), PRIMARIES_SHOWN)
  if #shown < 2 then return end
  out.line("  primary      %s%s", table.concat(shown, ", then "),
    rest > 0 and ", and " .. terminal.count(rest, "more change") or "")
end

--- Prints whether the cluster kept up with its load.
---@param out terminal.Output
---@param result run.Result
function lag.load(out, result)
  for _, line in ipairs(load.lines(results.load(result.load), results.recovery(result.recovery))) do
    out.raw("  %s %s", out.paint(line.is_bad and "red" or "plain", ("%-12s"):format(line.label)),
      terminal.escape(line.text))
  end
end

---@param out terminal.Output
---@param result run.Result
function lag.of_run(out, result)
  local read = results.read(result, {})
  if result.visible_seconds then print_visible(out, result) end
  print_lag(out, result)
  local stale = lag_sections.stale_nodes(read)
  if stale then out.line("  stale        %s", stale) end
  for _, problem in ipairs(clients.problems(read)) do
    out.raw("  %s %s", out.paint("yellow", ("%-12s"):format(problem.label)),
      terminal.escape(problem.text))
  end
  if read.availability then print_primaries(out, read.availability.primaries) end
end

local function seconds(value) return format.seconds(value or math.huge) end

--- Sorts rows of scenarios, slowest first. Ties keep their order.
---@param rows table[]
---@return table[]
local function slowest_first(rows)
  return list.sort_by(rows, function(row) return -(row.max or math.huge) end)
end

local function print_slowest_scenarios(out, delay, rows, has_one_seed)
  if #rows == 0 then return end
  local shown, rest = terminal.head(slowest_first(rows), SCENARIOS_SHOWN)
  local width = 24
  for _, row in ipairs(shown) do width = math.max(width, math.min(#row.scenario, 60)) end
  out.raw("  %-12s by scenario (p50 and p99: median of the runs; max: slowest %s)%s:", delay.key,
    delay.sample, rest > 0 and ", slowest first" or "")
  for _, row in ipairs(shown) do
    out.raw("    %-" .. width .. "s p50 %s, p99 %s, max %s%s%s", row.scenario,
      seconds(row.p50), seconds(row.p99), seconds(row.max),
      has_one_seed and "" or (" (seed %s)"):format(row.worst_seed),
      row.missing > 0 and ", " .. out.paint("red", row.missing .. " missing") or "")
  end
end

--- Prints in how many runs something happened, and names the run in which it lasted longest.
local function print_longest(out, kind, rows)
  if #rows == 0 then return end
  local runs, worst = 0, slowest_first(rows)[1]
  for _, row in ipairs(rows) do runs = runs + row.runs end
  out.line("  %-12s %s in %s, %s (%s, seed %s)", kind.label, kind.text,
    terminal.count(runs, "run"),
    worst.max and clients.extent(kind, worst.max) or "and some never arrived", worst.scenario,
    worst.worst_seed)
end

---@param out terminal.Output
---@param sweep sweep.Summary
function lag.of_sweep(out, sweep)
  local has_one_seed = sweep.each_step ~= nil
  print_slowest_scenarios(out, delays.visible, sweep.visible, has_one_seed)
  print_slowest_scenarios(out, delays.lag, sweep.lag, has_one_seed)
  print_longest(out, REFILLS, sweep.refill)
  for _, kind in ipairs(clients.PROBLEMS) do print_longest(out, kind, sweep[kind.key]) end
end

return lag
