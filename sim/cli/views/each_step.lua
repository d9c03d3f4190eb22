-- The closing statement of `sweep --each-step`. It claims only what the runs have shown.
local count = require("sim.cli.views.terminal").count

--- Returns the sentences that say why the runs do not prove the whole claim.
local function list_gaps(sweep)
  local steps, ends, gaps = sweep.each_step, sweep.ends, {}
  local function add(runs, text)
    if runs > 0 then gaps[#gaps + 1] = ("%s %s"):format(count(runs, "run"), text) end
  end
  add(steps.violating_runs, "violated a property.")
  add(ends.fail - steps.violating_runs,
    "failed only the scenario's own checks or limits, which may not allow for the fault.")
  add(ends.error, "ended with an error in the scenario, or could not inject the fault.")
  add(sweep.runs - ends.pass - ends.fail - ends.error, "ended without a verdict.")
  add(steps.tolerating_runs, "passed with violations that the scenario accepts.")
  add(steps.runs - sweep.runs, sweep.shard[2] > 1 and "did not run in this shard."
    or "did not run. With --db, --resume continues the sweep.")
  return gaps
end

---@param out terminal.Output
---@param sweep sweep.Summary
return function(out, sweep)
  local steps = sweep.each_step
  local all = count(steps.steps, "step")
  if steps.steps == 0 then
    out.raw("\nNo fault was tried: the scenario fails without one.")
  elseif steps.is_proven then
    out.raw("\nNo single fault at any of %s violates a property.", all)
  else
    out.raw("\nA fault at each of %s takes %s. Of these:", all, count(steps.runs, "run"))
    for _, gap in ipairs(list_gaps(sweep)) do out.raw("  %s", gap) end
  end
end
