-- Delays and outages in the summary of a run. A delay of nil is infinite.
local clients = require "reports.run.clients"
local delays = require "reports.run.delays"
local format = require "sim.base.lua.format"
local lag_sections = require "reports.run.lag_sections"
local load = require "reports.run.load"
local results = require "reports.run.result"
local terminal = require "sim.cli.views.terminal"
local lag = {}

local PRIMARIES_SHOWN = 4

local function unusual_ends(delay)
  return {
    { "missing", "red", delay.never },
    { "after_story", "red", delay.done .. " only in the final checks" },
    { "superseded", "plain", "replaced before they arrived" },
    { "deleted", "plain", "deleted before they arrived" },
    { "retired", "plain", "for nodes that were removed" },
  }
end

--- Returns the quantiles of a delay, the number of its samples, and how many of them ended in each unusual way.
local function describe_totals(out, delay, totals, is_lower_bound)
  local counted = terminal.count(totals.count, delay.sample, delay.samples)
  local text = ("%s of %s %s"):format(out.paint("red", "none"), counted, delay.done)
  if totals.arrived + totals.after_story > 0 then
    local quantiles = terminal.map({ "p50", "p90", "p99", "max" }, function(key)
      local seconds = totals[key]
      if not seconds then return key .. " " .. out.paint("red", format.seconds(math.huge)) end
      return key .. " " .. format.bounded(format.seconds(seconds), seconds, is_lower_bound[key])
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

local function print_lag(out, result)
  local refills = result.refill_seconds
  if result.lag_seconds.count > 0 then
    out.raw("  lag          %s",
      describe_totals(out, delays.lag, result.lag_seconds, results.lower_bounds(result, "lag")))
    print_stages(out, "lag stages", result.stage_names.lag, result.stages)
  elseif refills.count == 0 then
    out.raw("  lag          no file %s copied to another node",
      result.lost.count > 0 and "was" or "had to be")
  end
  if refills.count > 0 then
    out.raw("  refill       time to refill after a loss: %s",
      describe_totals(out, delays.lag, refills, results.lower_bounds(result, "refill")))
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
  local importance, read = "verbose", results.read(result, {})
  for _, line in ipairs(load.lines(read.load, read.recovery, read.outcome.held_up)) do
    if line.is_overload then importance = "high" end
    if line.label == "simulated" or line.label == "recovery" then importance = "verbose" end
    out.item(line.label == load.HELD_UP and "high" or importance)
    out.raw("  %s %s",
      out.paint(line.is_overload and "red" or "plain", ("%-12s"):format(line.label)),
      terminal.escape(line.text))
  end
end

---@param out terminal.Output
---@param result run.Result
function lag.of_run(out, result)
  local read = results.read(result, {})
  out.item(result.live and "medium" or "verbose") -- The outcome of a live run has no delay.
  print_stages(out, "visible in", result.stage_names.visible, result.visible_stages)
  print_lag(out, result)
  local stale = lag_sections.stale_nodes(read)
  out.item("verbose")
  if stale then out.line("  stale        %s", stale) end
  for _, problem in ipairs(clients.problems(read)) do
    out.raw("  %s %s", out.paint("yellow", ("%-12s"):format(problem.label)),
      terminal.escape(problem.text))
  end
  if read.availability then print_primaries(out, read.availability.primaries) end
end

return lag
