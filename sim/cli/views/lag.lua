-- Replication lag in the summaries of a run and of a sweep. A lag of nil is infinite.
local format = require "sim.base.lua.format"
local lag_sections = require "reports.run.lag_sections"
local list = require "sim.base.lua.list"
local read_result = require "reports.run.result".read
local terminal = require "sim.cli.views.terminal"
local lag = {}

local SCENARIOS_SHOWN = 6
local UNUSUAL_ENDS = {
  { "missing", "red", "never arrived" },
  { "after_story", "red", "arrived only in the final checks" },
  { "superseded", "plain", "replaced before they arrived" },
  { "deleted", "plain", "deleted before they arrived" },
  { "retired", "plain", "for nodes that were removed" },
}
local STAGES = {
  { "down", "node down" }, { "unheard", "commit propagation" }, { "queued", "queued" },
  { "failed", "retrying" }, { "transfer", "transfer" }, { "verify", "verify and store" },
}

local function print_lag_quantiles(out, copies)
  local text = ("%s of %d copies arrived"):format(out.paint("red", "none"), copies.count)
  if copies.arrived + copies.after_story > 0 then
    local quantiles = terminal.map({ "p50", "p90", "p99", "max" }, function(key)
      local seconds = copies[key]
      return key .. " " .. (seconds and format.seconds(seconds) or out.paint("red", "never"))
    end)
    text = table.concat(quantiles, ", ") .. "; " .. terminal.count(copies.count, "copy", "copies")
  end
  for _, row in ipairs(UNUSUAL_ENDS) do
    local count = copies[row[1]]
    if count > 0 then text = text .. ", " .. out.paint(row[2], count .. " " .. row[3]) end
  end
  out.raw("  lag          %s", text)
end

--- Prints the replication stages that took at least 1 % of the time. The time window named "" is the whole run.
local function print_stages(out, stages)
  local seconds, total = {}, 0
  for _, row in ipairs(stages) do
    if row.window == "" then
      seconds[row.stage], total = (seconds[row.stage] or 0) + row.seconds, total + row.seconds
    end
  end
  local shares = terminal.map(STAGES, function(stage)
    local share = 100 * (seconds[stage[1]] or 0) / total
    return share >= 1 and ("%s %.0f %%"):format(stage[2], share)
  end)
  if total > 0 then out.raw("  lag stages   %s", table.concat(shares, ", ")) end
end

---@param out terminal.Output
---@param result run.Result
function lag.of_run(out, result)
  if result.lag_seconds.count == 0 then
    local verb = result.lost.count > 0 and "was" or "had to be"
    out.raw("  lag          no file %s copied to another node", verb)
    return
  end
  print_lag_quantiles(out, result.lag_seconds)
  print_stages(out, result.stages)
  local stale = lag_sections.stale_nodes(read_result(result, {}))
  if stale then out.line("  stale        %s", stale) end
end

--- Prints the slowest scenarios. Ties keep their order.
---@param out terminal.Output
---@param scenarios table[] the member `lag` of a sweep's summary
---@param has_one_seed boolean the runs differ in something else than their seed
function lag.of_sweep(out, scenarios, has_one_seed)
  if #scenarios == 0 then return end
  local function seconds(value) return format.seconds(value or math.huge) end
  list.sort_by(scenarios, function(row) return -(row.max or math.huge) end)
  local shown, rest = terminal.head(scenarios, SCENARIOS_SHOWN)
  local width = 24
  for _, row in ipairs(shown) do width = math.max(width, math.min(#row.scenario, 60)) end
  out.raw("  lag          by scenario (p50 and p99: median of the runs; max: slowest copy)%s:",
    rest > 0 and ", slowest first" or "")
  for _, row in ipairs(shown) do
    out.raw("    %-" .. width .. "s p50 %s, p99 %s, max %s%s%s", row.scenario,
      seconds(row.p50), seconds(row.p99), seconds(row.max),
      has_one_seed and "" or (" (seed %s)"):format(row.worst_seed),
      row.missing > 0 and ", " .. out.paint("red", row.missing .. " missing") or "")
  end
end

return lag
