-- The delays and the overload in the summary of a sweep. A delay of nil is infinite.
local delays = require "reports.run.delays"
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local terminal = require "sim.cli.views.terminal"
local times = {}

local SCENARIOS_SHOWN, COMBINATIONS_SHOWN = 6, 100
local REFILLS = { key = "refill", samples = "copies" }

local function seconds(value) return format.seconds(value or math.huge) end

--- Returns a copy of the rows of scenarios, slowest first. Ties keep their order.
---@param rows table[]
---@return table[]
local function slowest_first(rows)
  return list.sort_by(table.move(rows, 1, #rows, 1, {}),
    function(row) return -(row.max or math.huge) end)
end

--- Prints a line for each row, with the scenario's name in the first column.
local function print_rows(out, rows, describe)
  local width = 24
  for _, row in ipairs(rows) do width = math.max(width, math.min(#row.scenario, 80)) end
  for _, row in ipairs(rows) do
    out.raw("    %-" .. width .. "s %s", terminal.escape(row.scenario), describe(row))
  end
end

--- Prints the slowest scenarios. The combinations of --vary keep their order, unless there are too many.
local function print_delay(out, delay, sweep)
  local rows, limit = sweep[delay.key], sweep.varied and COMBINATIONS_SHOWN or SCENARIOS_SHOWN
  if #rows == 0 then return end
  local is_ordered = sweep.varied and #rows <= limit
  local shown, rest = terminal.head(is_ordered and rows or slowest_first(rows), limit)
  out.raw("  %-12s by %s, over all %s of all runs%s:", delay.key,
    sweep.varied and "value" or "scenario", delay.samples, rest > 0 and ", slowest first" or "")
  print_rows(out, shown, function(row)
    local function percentile(rank)
      local value = row["pooled_p" .. rank]
      return format.bounded(seconds(value), value, rank >= (row.lower_bound_from or 100))
    end
    return ("p50 %s, p99 %s, max %s%s%s"):format(percentile(50), percentile(99),
      format.bounded(seconds(row.max), row.max, row.lower_bound),
      sweep.each_step and "" or (" (seed %s)"):format(row.worst_seed),
      row.missing > 0 and ", " .. out.paint("red", row.missing .. " missing") or "")
  end)
end

---@param out terminal.Output
---@param sweep sweep.Summary
function times.overload(out, sweep)
  local shown, rest = terminal.head(sweep.overloaded,
    sweep.is_verbose and COMBINATIONS_SHOWN or SCENARIOS_SHOWN)
  if #shown == 0 then return end
  out.item("high")
  out.raw("  %s   the backlog was still growing when the load ended:",
    out.paint("red", "overloaded"))
  print_rows(out, shown, function(row)
    return ("%d of %s; %s%s"):format(row.runs,
      terminal.count(row.all_runs, sweep.each_step and "run" or "seed"),
      "the bottleneck is " .. terminal.escape(row.limit),
      row.limit_runs < row.runs and (" in %d of them"):format(row.limit_runs) or "")
  end)
  if rest > 0 then out.raw("    and %d more; --json lists all", rest) end
end

---@param out terminal.Output
---@param sweep sweep.Summary
function times.delays(out, sweep)
  out.item(sweep.outcome[1] and "verbose" or "low") -- Older results have no outcome.
  print_delay(out, delays.visible, sweep)
  print_delay(out, delays.lag, sweep)
  print_delay(out, REFILLS, sweep)
end

return times
