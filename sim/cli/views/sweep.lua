-- The summary of a sweep: one screen, or everything with --verbose.
local clients = require "reports.run.clients"
local context = require "sim.cli.views.context"
local coverage = require "sim.cli.views.coverage"
local each_step = require "sim.cli.views.each_step"
local format = require "sim.base.lua.format"
local guarantees = require "reports.run.guarantees"
local outcome = require "reports.run.outcome"
local report = require "reports.lag.terminal"
local screen = require "sim.cli.views.screen"
local terminal = require "sim.cli.views.terminal"
local times = require "sim.cli.views.sweep_times"
local verdict = require "sim.cli.views.verdict"
local violations = require "reports.run.violations"
local count, head, map = terminal.count, terminal.head, terminal.map
local view = {}

--- A seed is an integer, or a string if it exceeds 2^63-1.
---@alias sweep.Summary table the `document` of a summary.Result, and what cmd_sweep.c adds

local SCREEN_LINES = 38 -- The command may add a line about a folder's name, and one about --out.
local EFFECT_LINES = 3 -- With --vary and --out, it also adds the effect.
local MAIN_REASONS, ESSENTIAL_ROWS, NAMES_SHOWN = 3, 14, 6
local GROUPS_SHOWN = 500 -- The summary page of a GitHub job holds 1 MiB.
local ENDS = {
  pass = "passed", fail = "failed", error = "had an error in the scenario",
  broken = "ended with an internal error", crash = "crashed", timeout = "timed out",
  inconclusive = "were inconclusive",
  memory = "ran out of memory", sanitizer = "were stopped by a sanitizer",
  lost = "ended without a result",
}
local HEADINGS = { -- by the beginning of a place
  ["expect/at"] = "a limit was exceeded", ["expect/lost"] = "writes were lost",
  ["story/check"] = "a check failed", ["story/always"] = "a check failed",
  ["story/wait"] = "a wait timed out", ["story/eventually"] = "a wait timed out",
  ["manifests/mistake"] = "the manifests had a mistake",
}
local STOPS = {
  budget = ": the time budget ran out", interrupted = ": the sweep was interrupted",
  ["fail-fast"] = ": --fail-fast stopped at the first failure",
  broken = ": the sweep could not continue",
}

--- Returns how many rows of a list are printed.
local function rows_shown(sweep) return sweep.is_verbose and 12 or 2 end

--- Returns the end of the first line, which says what was planned and did not run.
local function describe_gaps(sweep)
  local unrun, missing = sweep.unrun_count, 0
  if unrun > 0 then
    return (": %d of %d %s not run"):format(unrun, sweep.scenarios * sweep.combinations,
      sweep.varied and "combinations" or "scenarios")
  end
  for _, range in ipairs(sweep.not_reached) do missing = missing + (tonumber(range.runs) + 0.0) end
  return missing > 0 and not sweep.is_explored
    and (": only %d of %.0f runs were made"):format(sweep.runs, sweep.runs + missing) or ""
end

--- Returns what a sweep has let pass, as in "; 3 runs failed", or "".
local function describe_unjudged(sweep)
  local bad_runs = sweep.runs - sweep.ends.pass
  if bad_runs > 0 then return ("; %s failed"):format(count(bad_runs, "run")) end
  return sweep.undecided_runs > 0 and ("; %s undecided"):format(count(sweep.undecided_runs, "run"))
    or ""
end

local function print_sweep_header(out, sweep)
  local first, last = table.unpack(sweep.seeds)
  local seeds = first == last and "seed " .. first or ("seeds %s..%s"):format(first, last)
  local subject = count(sweep.scenarios, "scenario")
  if sweep.varied then
    subject = ("%s with %d %s of %s"):format(sweep.only_name or subject, sweep.combinations,
      sweep.varied[2] and "combinations" or "values", table.concat(sweep.varied, " and "))
  end
  local reservation = outcome.reservation(map(sweep.outcome, function(row) return row.figures end),
    sweep.unjudged_runs > 0 and " in " .. count(sweep.unjudged_runs, "run"))
  local is_success = sweep.verdict == "pass" or sweep.verdict == "measured"
  local has_results = sweep.ends.pass + sweep.ends.fail == sweep.runs
  out.raw("%s  %s", verdict.word(out, sweep.verdict), table.concat {
    terminal.escape(subject), ", ", seeds,
    sweep.shard[2] > 1 and (", shard %d/%d"):format(table.unpack(sweep.shard)) or "",
    describe_gaps(sweep), is_success and describe_unjudged(sweep) .. reservation or "",
    sweep.overloaded[1] and "; overloaded" or "",
    sweep.is_measure_only and has_results and verdict.limits(sweep.limits) or "",
  })
end

local function print_runs(out, sweep)
  if sweep.runs == 0 then
    return out.raw("  runs         %s", #sweep.not_reached > 0
      and "none has finished: give the sweep more time" or "none: there are fewer runs than shards")
  end
  local ends, passed = {}, sweep.ends.pass - sweep.undecided_runs
  for name, all_runs in pairs(sweep.ends) do
    local runs = name == "pass" and passed or all_runs
    local is_measured = name == "pass" and sweep.is_measure_only
    if runs > 0 then ends[#ends + 1] = runs .. " " .. (is_measured and "measured" or ENDS[name]) end
  end
  if sweep.undecided_runs > 0 then ends[#ends + 1] = sweep.undecided_runs .. " undecided" end
  out.raw("  runs         %s", table.concat(ends, ", "))
  if sweep.wrong_scenarios > 0 then
    out.raw("  errors       in %s%s",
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

local function list_scenarios(group, limit)
  return list_names(group.scenarios[1] and group.scenarios or { group.scenario }, limit, "")
end

--- Returns what happened in the runs of a group.
local function describe_failure(group)
  if group.property == "" then return group["end"] end
  if guarantees.ORDER[group.property] then return ("`%s` was broken"):format(group.property) end
  return HEADINGS[group.place:match("^%l+/%l*")] or ("`%s` was violated"):format(group.property)
end

--- Prints the runs that failed for one reason, with an example.
local function print_reason(out, group, position)
  out.raw("\n  %s in %s of %s", out.paint("red", describe_failure(group)), count(group.runs, "run"),
    list_scenarios(group, 2))
  out.line("  reason       %s",
    group.reason ~= "" and group.reason or violations.sentence(group):match("[^\n]*"))
  verdict.rows(out, { outcome.defect(group.diagnosis) })
  out.command("  reproduce: %s", group["repeat"])
  if position == 1 and group["end"] == "fail" then verdict.explain_command(out, group.arguments) end
end

--- Prints the failures that have one cause.
local function print_failure_group(out, group, sweep)
  local runs = ("    %s of %s"):format(count(group.runs, "run"),
    list_scenarios(group, rows_shown(sweep)))
  local example = violations.sentence(group):match("[^\n]*")
  if group.property == "" then
    out.raw("\n  %s %s\n%s", out.paint("red", group["end"]), terminal.escape(example), runs)
  else
    out.raw("\n  %s %s at %s", out.paint("red", "violated"),
      out.paint("bold", violations.title(group)), group.place)
    out.raw("%s, for example%s:", runs, group.final_checks and " in the final checks" or "")
    out.line("    %s", example)
  end
  for _, reason in ipairs(sweep.reasons) do
    local is_same = reason.property == group.property and reason.place == group.place
      and reason["repeat"] == group["repeat"]
    if is_same then verdict.rows(out, { outcome.defect(reason.diagnosis) }) end
  end
  out.line("    reproduce: %s", group["repeat"])
  if group["end"] == "fail" then verdict.next_commands(out, group, "    ") end
end

local function print_losses(out, sweep)
  local lost = sweep.lost
  local shown, rest = head(lost.scenarios, rows_shown(sweep))
  if #shown == 0 then return end
  out.item("high")
  out.raw("\n  %s %d %s (%s) in %s%s", out.paint("red", "lost"), lost.files,
    clients.lost_noun(lost.files, lost.writes), format.bytes(lost.bytes), count(lost.runs, "run"),
    lost.writes > 0 and "; " .. clients.lost_writes(lost.writes) or "")
  for _, loss in ipairs(shown) do
    out.item(sweep.groups[1] and "low" or "medium", "example")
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
  out.item("essential")
  local why = sweep.missing_shards
    and ": " .. count(sweep.missing_shards, "shard is", "shards are") .. " missing or interrupted"
  out.raw("\n  %s%s", out.paint("yellow", "not run"), why or STOPS[sweep.stop] or "")
  local groups, rows = terminal.group(sweep.not_reached, seeds_of), 0
  for _, has_run in ipairs { false, true } do
    for _, ranges in ipairs(groups) do
      if ranges[1].has_run == has_run and rows < rows_shown(sweep) then
        local names = map(ranges, function(range) return range.scenario end)
        out.raw("    %s of %s", seeds_of(ranges[1]), list_names(names, NAMES_SHOWN, " scenarios"))
        rows = rows + 1
      end
    end
  end
  if rows < #groups then out.raw("    (--json lists all)") end
end

local function print_unseen_states(out, sweep)
  local shown, rest = head(sweep.never_reached_states, rows_shown(sweep))
  out.item("high")
  if #shown > 0 then out.raw("\n  conditions that no run met (c:sometimes):") end
  for _, state in ipairs(shown) do out.line("    %-24s %s", state.scenario, state.name) end
  if rest > 0 then out.raw("    and %d more; --json lists all", rest) end
end

local function print_next_command(out, sweep)
  if not sweep.report_command then
    out.raw("\nnext: add --out DIR to this sweep, to compare the values and get a page with charts")
  elseif sweep.shard[2] > 1 then
    out.raw("\nnext: combine the shards with `replisim merge`, and run `replisim report` on that")
  elseif sweep.ends.pass + sweep.ends.fail > 0 then
    out.raw("")
    out.command("next: %s", sweep.report_command)
  end
end

--- Prints the table of `replisim report`. A wide table has several parts, of which a screen needs only the first. Of a
--- long one, it prefers the rows with a failure.
local function print_table(out, sweep)
  if sweep.is_too_large_for_table then
    out.raw("  table        omitted for this many runs; `replisim report` prints it from --db")
  end
  if not sweep.report then return end
  local parts, notes, grid = report.table(sweep.report)
  for number, line in ipairs(parts[1] or {}) do
    local is_bad = map(grid.rows[number - 1] or {}, function(cell) return cell.tone == "bad" end)[1]
    local is_essential = number == 1 or #grid.rows <= ESSENTIAL_ROWS
    out.item(is_essential and "essential" or is_bad and "high" or "medium", "row")
    out.command("%s", line)
  end
  for index = 2, #parts do
    out.item("low", "table")
    out.raw("")
    for _, line in ipairs(parts[index]) do out.command("%s", line) end
  end
  out.item("high")
  for _, line in ipairs(notes) do out.raw("%s", line) end
end

--- Prints what the runs have in common: the warnings, the guarantees and the measurements.
local function print_totals(out, sweep)
  local names_scenario = sweep.scenarios * sweep.combinations > 1
  -- On a screen, the failures have their own reasons.
  local document = { remarks = sweep.remarks, has_printed_previews = true,
    undecided = sweep.undecided,
    reason = (sweep.is_verbose or not sweep.reasons[1]) and sweep.reason or nil }
  if not sweep.is_quiet or document.reason or #sweep.warnings > 0 then
    verdict.remarks(out, document, function()
      if sweep.is_quiet then return end
      print_table(out, sweep)
      out.item("essential")
      verdict.rows(out, guarantees.rows(sweep.guarantees))
      out.item(sweep.outcome[1] and "verbose" or "high")
      verdict.rows(out, { { "guarantees", guarantees.of_runs(sweep.guarantees, names_scenario) } })
    end)
  end
  if not sweep.is_quiet then context.rows(out, sweep.context) end
  verdict.late_warnings(out, document)
  times.overload(out, sweep)
  if not sweep.is_quiet then
    out.item("essential")
    print_runs(out, sweep)
    out.item(sweep.ran < sweep.runs and "high" or "low")
    print_times(out, sweep)
    times.delays(out, sweep)
    out.item("high")
    if sweep.is_explored then coverage.explored(out, sweep) end
  end
  out.item("essential") -- The user has asked for this list.
  if sweep.is_reach_listed then coverage.reach(out, sweep) end
end

--- Prints each reason once.
local function print_reasons(out, sweep)
  for index, group in ipairs((head(sweep.reasons, GROUPS_SHOWN))) do
    out.item(index == 1 and "essential" or index <= MAIN_REASONS and "high" or "medium", "reason")
    print_reason(out, group, index)
  end
  out.item("essential")
  if sweep.reasons[1] then out.raw("") end
end

--- Prints the scenarios that are undecided.
local function print_undecided(out, sweep)
  for index, row in ipairs((head(sweep.undecided, GROUPS_SHOWN))) do
    out.item(index == 1 and "essential" or "medium", "undecided scenario")
    out.raw("\n  %s in %s of %s", out.paint("yellow", "undecided"),
      row.runs == row.all_runs and "each run" or ("%d of %d runs"):format(row.runs, row.all_runs),
      terminal.escape(row.scenario))
    out.line("  reason       %s", row.reason)
    out.command("  reproduce: %s", row["repeat"])
  end
  out.item("essential")
  if sweep.undecided[1] then out.raw("") end
end

local function print_groups(out, sweep)
  local groups, rest = head(sweep.groups, GROUPS_SHOWN)
  for _, group in ipairs(groups) do print_failure_group(out, group, sweep) end
  if rest > 0 then out.raw("\n  and %d more causes; --json, --junit and --db list all", rest) end
end

local function print_summary(out, sweep)
  out.item("essential")
  if not sweep.is_quiet then print_sweep_header(out, sweep) end
  verdict.previews(out, sweep.remarks)
  if not sweep.is_verbose then print_reasons(out, sweep) end
  print_undecided(out, sweep)
  print_totals(out, sweep)
  print_losses(out, sweep)
  if sweep.is_verbose then print_groups(out, sweep) end
  -- Neither of these two kinds of sweep works through a list of seeds.
  if not (sweep.is_explored or sweep.each_step) then print_not_reached(out, sweep) end
  if not sweep.is_quiet then print_unseen_states(out, sweep) end
  out.item("essential")
  if sweep.each_step then each_step(out, sweep) end
  if sweep.varied and not sweep.is_quiet then print_next_command(out, sweep) end
end

---@param out terminal.Output
---@param sweep sweep.Summary
function view.summary(out, sweep)
  if sweep.verdict == "fail" and sweep.ends.fail == 0 then
    sweep.reason = "The runs reached some checks, faults or states too rarely (--reach)."
  end
  if sweep.verdict == "undecided" and sweep.forced_runs > 0 then
    sweep.reason = ("The present limits have not judged %s. Sweep again without --resume, or \z
      judge the database with `replisim report --at-most`."):format(count(sweep.forced_runs,
      "stored run"))
  end
  if sweep.is_verbose then
    print_summary(out, sweep)
  else
    local page = screen.new(out)
    print_summary(page, sweep)
    page.finish(SCREEN_LINES - (sweep.varied and EFFECT_LINES or 0), sweep.groups[1] ~= nil)
  end
end

return view
