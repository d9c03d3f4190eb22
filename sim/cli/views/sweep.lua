-- The summary of a sweep.
local clients = require "reports.run.clients"
local coverage = require "sim.cli.views.coverage"
local each_step = require "sim.cli.views.each_step"
local format = require "sim.base.lua.format"
local guarantees = require "reports.run.guarantees"
local terminal = require "sim.cli.views.terminal"
local times = require "sim.cli.views.sweep_times"
local verdict = require "sim.cli.views.verdict"
local violations = require "reports.run.violations"
local count, head, map = terminal.count, terminal.head, terminal.map
local view = {}

--- A seed is an integer, or a string if it exceeds 2^63-1.
---@alias sweep.Summary table the `document` of a summary.Result, and what cmd_sweep.c adds

local GROUPS_SHOWN, ROWS_SHOWN, NAMES_SHOWN, WARNINGS_SHOWN = 20, 12, 6, 5
local EXIT_PASS, EXIT_FAIL, EXIT_WRONG = 0, 1, 2
local ENDS = {
  pass = "passed", fail = "failed", error = "had an error in the scenario",
  broken = "ended with an internal error", crash = "crashed", timeout = "timed out",
  inconclusive = "were inconclusive",
  memory = "ran out of memory", sanitizer = "were stopped by a sanitizer",
  lost = "ended without a result",
}
local STOPS = {
  budget = ": the time budget ran out", interrupted = ": the sweep was interrupted",
  ["fail-fast"] = ": --fail-fast stopped at the first failure",
  broken = ": the sweep could not continue",
}

--- Returns the verdict in its colour. An interrupted sweep without a failure has neither passed nor failed.
local function coloured_verdict(out, sweep)
  local code = sweep.exit_code
  if sweep.stop == "interrupted" and sweep.ends.pass == sweep.runs then
    return out.paint("yellow", "INTERRUPTED")
  end
  if sweep.missing_shards and sweep.ends.pass == sweep.runs then
    return out.paint("red", "INCOMPLETE")
  end
  -- A sweep that only summarizes a database lacks runs if, for example, a shard was lost.
  if (sweep.each_step or sweep.ran == 0) and code == EXIT_PASS and #sweep.not_reached > 0 then
    return out.paint("yellow", "INCOMPLETE")
  end
  local word = code == EXIT_PASS and "PASS" or code == EXIT_WRONG and "ERROR" or "FAIL"
  if sweep.runs == 0 and code == EXIT_PASS then word = "NOTHING TO RUN" end
  if sweep.runs == 0 and #sweep.not_reached > 0 then word = "NO RESULT" end
  return out.paint(code == EXIT_PASS and "green" or "red", word)
end

local function print_sweep_header(out, sweep)
  local first, last = table.unpack(sweep.seeds)
  local seeds = first == last and "seed " .. first or ("seeds %s..%s"):format(first, last)
  if sweep.is_seed_alone and not sweep.each_step and first ~= 0 and first ~= 1 then
    seeds = ("%s only (for seeds 1 to %s: --seeds 1..%s)"):format(seeds, first, first)
  end
  local subject = count(sweep.scenarios, "scenario")
  if sweep.varied then
    subject = ("%s with %d %s of %s"):format(sweep.only_name or subject, sweep.combinations,
      sweep.varied[2] and "combinations" or "values", table.concat(sweep.varied, " and "))
  end
  out.raw("%s  %s, %s%s", coloured_verdict(out, sweep), terminal.escape(subject), seeds,
    sweep.shard[2] > 1 and (", shard %d/%d"):format(table.unpack(sweep.shard)) or "")
end

local function print_runs(out, sweep)
  if sweep.runs == 0 then
    return out.raw("  runs         %s", #sweep.not_reached > 0
      and "none has finished: give the sweep more time" or "none: there are fewer runs than shards")
  end
  local ends, passed = {}, sweep.ends.pass
  for name, runs in pairs(sweep.ends) do
    if runs > 0 then ends[#ends + 1] = runs .. " " .. ENDS[name] end
  end
  out.raw("  runs         %s", table.concat(ends, ", "))
  if sweep.wrong_scenarios > 0 then
    out.raw("  errors       in %s, named below%s",
      count(sweep.wrong_scenarios, sweep.varied and "combination" or "scenario"),
      passed > 0 and passed == sweep.runs - sweep.ends.error and "; all other runs passed" or "")
  end
  if sweep.vacuous > 0 then
    out.raw("  untested     %s with random faults: %s", count(sweep.vacuous, "run"),
      "no fault occurred, or no file was replicated")
  end
  if sweep.leaderless > 0 then
    out.raw("  no leader    %s ended unable to elect one, so the final checks required only safety",
      count(sweep.leaderless, "run"))
  end
end

local function print_times(out, sweep)
  local found, text = sweep.runs - sweep.ran, ", in which no run finished"
  if sweep.ran > 0 then
    text = (" with %s, %.3g runs per second"):format(count(sweep.jobs, "worker"),
      sweep.runs_per_second)
  end
  out.raw("  took         %s%s%s", format.seconds(sweep.wall_seconds), text,
    found == 0 and "" or "; " .. count(found, "run was", "runs were") .. " already in the database")
end

--- Returns at most `limit` names, escaped, and "and 3 more" followed by `noun` for the others.
local function list_names(names, limit, noun)
  local shown, rest = head(names, limit)
  return table.concat(map(shown, terminal.escape), ", ")
    .. (rest > 0 and (" and %d more%s"):format(rest, noun) or "")
end

--- Prints the failures that have one cause.
local function print_failure_group(out, group)
  local runs = ("    %s of %s"):format(count(group.runs, "run"),
    list_names(group.scenarios[1] and group.scenarios or { group.scenario }, ROWS_SHOWN, ""))
  local example = violations.sentence(group):match("[^\n]*")
  if group.property == "" then
    out.raw("\n  %s %s\n%s", out.paint("red", group["end"]), terminal.escape(example), runs)
  else
    out.raw("\n  %s %s at %s", out.paint("red", "violated"),
      out.paint("bold", violations.title(group)), group.place)
    out.raw("%s, for example%s:", runs, group.final_checks and " in the final checks" or "")
    out.line("    %s", example)
  end
  out.line("    reproduce: %s", group["repeat"])
  if group["end"] == "fail" then verdict.next_commands(out, group, "    ") end
end

--- Returns the causes of failures: crashes and other internal errors, then broken guarantees, then other violations by
--- rank, then scenario errors.
---@param sweep sweep.Summary
---@return table[]
function view.groups_by_rank(sweep)
  local sorted = {}
  for _, groups in ipairs(terminal.group(sweep.groups, function(group) return group["end"] end)) do
    table.move(violations.guarantees_first(groups), 1, #groups, #sorted + 1, sorted)
  end
  return sorted
end

local function print_losses(out, sweep)
  local lost = sweep.lost
  local shown, rest = head(lost.scenarios, ROWS_SHOWN)
  if #shown == 0 then return end
  out.raw("\n  %s %d %s (%s) in %s%s", out.paint("red", "lost"), lost.files,
    clients.lost_noun(lost.files, lost.writes), format.bytes(lost.bytes), count(lost.runs, "run"),
    lost.writes > 0 and "; " .. clients.lost_writes(lost.writes) or "")
  for _, loss in ipairs(shown) do
    local runs = ("%s %s%s"):format(count(loss.runs, "run, seed", "runs, seeds"),
      table.concat(loss.seeds, ", "), loss.runs > #loss.seeds and ", ..." or "")
    out.line("    %s: %d %s in %s", loss.scenario, loss.files,
      clients.lost_noun(loss.files, loss.writes),
      sweep.each_step and count(loss.runs, "run") or runs)
    out.line("      %s", loss.example)
    verdict.loss_command(out, loss.arguments, "      ")
  end
  if rest > 0 then out.raw("    and in %d more scenarios; --json and --db list all", rest) end
end

local function seeds_of(range)
  return range.runs == 1 and "seed " .. range.seeds[1]
    or ("seeds %s..%s (%s runs)"):format(range.seeds[1], range.seeds[2], range.runs)
end

--- Prints the seeds that were not run, one line for all scenarios that miss the same seeds. Scenarios that never ran
--- come first.
local function print_not_reached(out, sweep)
  if #sweep.not_reached == 0 then return end
  local why = sweep.missing_shards
    and ": " .. count(sweep.missing_shards, "shard is", "shards are") .. " missing or interrupted"
  out.raw("\n  %s%s", out.paint("yellow", "not run"), why or STOPS[sweep.stop] or "")
  local groups, rows = terminal.group(sweep.not_reached, seeds_of), 0
  for _, has_run in ipairs { false, true } do
    for _, ranges in ipairs(groups) do
      if ranges[1].has_run == has_run and rows < ROWS_SHOWN then
        local names = map(ranges, function(range) return range.scenario end)
        out.raw("    %s of %s", seeds_of(ranges[1]), list_names(names, NAMES_SHOWN, " scenarios"))
        rows = rows + 1
      end
    end
  end
  if rows == ROWS_SHOWN then out.raw("    (--json lists all)") end
end

local function print_unseen_states(out, states)
  local shown, rest = head(states, ROWS_SHOWN)
  if #shown > 0 then out.raw("\n  conditions that no run met (c:sometimes):") end
  for _, state in ipairs(shown) do out.line("    %-24s %s", state.scenario, state.name) end
  if rest > 0 then out.raw("    and %d more; --json lists all", rest) end
end

local function print_next_command(out, sweep)
  if not sweep.report_command then
    out.raw("\nnext: add --db FILE to this sweep, so that `replisim report` can compare the values")
  elseif sweep.shard[2] > 1 then
    out.raw("\nnext: combine the shards with `replisim merge`, and run `replisim report` on that")
  elseif sweep.ends.pass + sweep.ends.fail > 0 then
    out.raw("\nnext: %s", terminal.escape(sweep.report_command))
  end
end

---@param out terminal.Output
---@param sweep sweep.Summary
---@param group_limit? integer how many causes of failures are printed
function view.summary(out, sweep, group_limit)
  if sweep.exit_code == EXIT_FAIL and sweep.ends.fail == 0 then
    sweep.reason = "The runs reached some checks, faults or states too rarely (--reach)."
  end
  local warning_limit = not sweep.is_verbose and WARNINGS_SHOWN or nil
  if not sweep.is_quiet then print_sweep_header(out, sweep) end
  if not sweep.is_quiet or sweep.reason or #sweep.warnings > 0 then
    verdict.remarks(out, sweep, guarantees.of_runs(sweep.is_quiet and {} or sweep.guarantees,
      sweep.scenarios * sweep.combinations > 1), warning_limit)
  end
  times.overload(out, sweep)
  if not sweep.is_quiet then
    print_runs(out, sweep)
    print_times(out, sweep)
    times.delays(out, sweep)
    if sweep.is_explored then coverage.explored(out, sweep) end
  end
  if sweep.is_reach_listed then coverage.reach(out, sweep) end
  print_losses(out, sweep)
  local groups, rest = head(view.groups_by_rank(sweep), group_limit or GROUPS_SHOWN)
  for _, group in ipairs(groups) do print_failure_group(out, group) end
  if rest > 0 then out.raw("\n  and %d more causes; --json, --junit and --db list all", rest) end
  if sweep.reason and #sweep.warnings > 0 then out.raw("") end
  verdict.late_warnings(out, sweep, warning_limit)
  -- Neither of these two kinds of sweep works through a list of seeds.
  if not (sweep.is_explored or sweep.each_step) then print_not_reached(out, sweep) end
  if not sweep.is_quiet then print_unseen_states(out, sweep.never_reached_states) end
  if sweep.each_step then each_step(out, sweep) end
  if sweep.varied and not sweep.is_quiet then print_next_command(out, sweep) end
end

return view
