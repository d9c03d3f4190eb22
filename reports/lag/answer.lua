-- Chooses the sentence that answers the question of a report, and the lines that qualify the answer
-- (docs/reference/results.md, "Reports").
local comparison_view = require "reports.lag.comparison_view"
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"
local remarks = require "reports.run.remarks"
local varied_words = require "reports.lag.varied_words"
local words = require "reports.lag.words"

local answer = {}

---@class lag.Statement
---@field text string without a period
---@field tone? "bad"|"warn"
---@field command string? reproduces a run that shows it
---@field is_worse boolean? it names a row of a comparison that is worse
---@field kind? "failed"|"without_result"|"lost" the harm that it names

---@class lag.Answer: lag.Statement
---@field verdict verdicts.Name
---@field harms string[] what the first line must name before `text`
---@field notes lag.Statement[]

local LIMITS_MAX, CAPACITIES_MAX, WARNINGS_MAX = 3, 4, 5
local REASON_BYTES_MAX = 400
--- Why a limit is undecided, by the code of a reservation or of a measurement. "%s" is the reservation's text.
local UNDECIDED = {
  ["lower bound"] = "measuring stopped during a wait or an outage", absent = "there are no samples",
  less_data = "the runs had less data than was stated",
  fewer_files = "the runs had fewer files than the load makes",
  unsimulated_setting = "a setting is not simulated",
  growing_backlog = "the backlog grew, so a longer run would have longer delays",
  slowed_load = "the cluster slowed the load down", no_data = "there is no write or stored file",
  empty_window = "the window %s has no writes",
}
local FAILURES = {
  { key = "without_result", count = "without_result", verb = "have no result" },
  { key = "failed", count = "failed_runs", verb = "fail" },
}

local function place(report, scenario_name, quote)
  return report.scenarios[2] and " of " .. quote(scenario_name) or ""
end

--- The counts of the statement are those of the first window.
local function name_windows(limit, quote)
  local others = list.map(list.head(limit.other_windows or {}, LIMITS_MAX),
    function(name) return quote(name) end)
  return limit.window and (", in the window %s%s"):format(quote(limit.window),
    others[1] and (" (also in %s)"):format(table.concat(others, ", ")) or "") or ""
end

--- Returns the values of --vary with which a limit is met, as a clause.
local function describe_met(report, limit, quote)
  local is_met = {}
  for _, each in ipairs(report.limits) do
    if each.figure == limit.figure and each.at_most == limit.at_most then
      is_met[each.scenario] = not (each.exceeded or each.undecided)
    end
  end
  local shown, rest = list.head(list.map(report.scenarios, function(scenario)
    return report.studies[1] and not report.studies[2] and is_met[scenario.name]
      and scenario.is_studied and quote(words.combination(scenario.varied))
  end), LIMITS_MAX)
  return shown[1] and "; met with " .. table.concat(shown, "; ")
    .. (rest > 0 and (" and %d more"):format(rest) or "") or ""
end

--- Describes the limits that were exceeded, by the greatest ratio first, and then the default limits. Of varied values,
--- the table has all but the worst.
local function describe_exceeded(report, limits, quote)
  local exceeded = list.sort_by(list.filter(limits, function(limit) return limit.exceeded end),
    function(limit)
      return limit.gate.is_default and 1 or 0, -limit.worst / math.max(limit.at_most, 1e-9)
    end)
  if report.is_study then
    local by_limit = list.group(exceeded, function(limit) return limit.figure .. limit.at_most end)
    exceeded = list.map(by_limit, function(alike) return alike[1] end)
  end
  local shown, rest = list.head(exceeded, LIMITS_MAX)
  local statements = list.map(shown, function(limit)
    return { tone = "bad", command = limit["repeat"], text = ("%s: over the %slimit of %s in %d \z
      of %s%s%s, at worst %s%s"):format(words.metric(limit.figure),
      limit.gate.is_default and "default " or "", words.gate(limit.gate),
      limit.exceeded_runs, words.counted(limit.runs, "run"), place(report, limit.scenario, quote),
      name_windows(limit, quote), words.value(limit.worst, limit.gate.unit, limit.lower_bound),
      describe_met(report, limit, quote)) }
  end)
  statements[#statements + 1] = rest > 0
    and { tone = "bad", text = words.counted(rest, "more limit") .. " exceeded" } or nil
  return statements
end

--- Describes the first limit that is open, and the first scenario whose runs are undecided for another reason.
local function describe_undecided(report, limits, quote)
  local open = list.filter(limits, function(limit) return limit.undecided end)
  local statements = list.map({ open[1] }, function(limit)
    local share = limit.open_runs < limit.runs
      and (" in %d of %d runs"):format(limit.open_runs, limit.runs) or ""
    local cause = (UNDECIDED[limit.undecided] or "%s"):format(quote(limit.open.text or ""))
    return { tone = "warn", command = limit.open.command,
      text = ("the limit on %s%s is undecided%s%s, because %s"):format(words.metric(limit.figure),
        place(report, limit.scenario, quote), share,
        open[2] and (", like %d more"):format(#open - 1) or "", cause) }
  end)
  local idle = list.sort_by(list.filter(report.scenarios, function(each) return each.undecided end),
    function(each) return each.verdict == "undecided" and 0 or 1 end)[1]
  local is_explained = idle and open[1] and open[1].scenario == idle.name
    and open[1].open_runs >= idle.undecided.runs
  if idle and not is_explained then
    local runs, where = idle.undecided.runs, place(report, idle.name, quote)
    local subject = runs == idle.seeds and ("every run%s is"):format(where)
      or ("%d of %d runs%s %s"):format(runs, idle.seeds, where, runs == 1 and "is" or "are")
    table.insert(statements, idle.verdict == "undecided" and 1 or #statements + 1, {
      tone = "warn", command = idle.undecided["repeat"],
      text = ("%s undecided: %s"):format(subject, quote((idle.undecided.reason:gsub("%.$", "")))) })
  end
  return statements
end

--- Describes the runs that failed, unless a limit is their worst failure, and those without a result.
local function describe_failures(report, has_exceeded, quote)
  return list.map(words.failures(report.scenarios), function(failure)
    local reason = failure.reason
      and words.shorten(failure.reason:gsub("%.$", ""), REASON_BYTES_MAX)
    return failure.kind ~= "lost" and not (has_exceeded and failure.is_limit) and { tone = "bad",
      kind = failure.kind, command = failure.command, text = failure.text
        .. (reason and (failure.runs > 1 and "; in one of them: " or ": ") .. quote(reason) or "") }
  end)
end

--- Describes the writes that were lost, or else never visible, in the worst run of any scenario. Without such writes,
--- it describes files and copies, which are all that traces and older results count.
local function describe_loss(report, quote)
  for _, harm in ipairs { { "lost", "were lost" }, { "never_visible", "never became visible" } } do
    local worst = list.sort_by(list.extend({}, report.scenarios),
      function(scenario) return -outcome.worst(scenario.outcome[harm[1]]) end)[1]
    local figure = worst.outcome[harm[1]]
    if outcome.worst(figure) > 0 then
      return { { tone = "bad", kind = "lost",
        command = (worst.troubles.lost or worst.example)["repeat"],
        text = ("writes %s in %d of %s%s, at worst %s"):format(harm[2], figure.harmed_runs,
          words.counted(figure.runs, "run"), place(report, worst.name, quote),
          words.count(figure.worst)) } }
    end
  end
  local statements = list.map(words.failures(report.scenarios), function(failure)
    return failure.kind == "lost"
      and { tone = "bad", kind = "lost", text = failure.text, command = failure.command }
  end)
  local totals = report.totals
  statements[#statements + 1] = totals.missing > 0 and { tone = "bad",
    text = ("%s of %s copies are missing"):format(words.count(totals.missing),
      words.count(totals.copies)) } or nil
  statements[#statements + 1] = totals.refill_max == math.huge
    and { tone = "bad", text = "some copies that nodes had lost were never refilled" } or nil
  return statements
end

local function describe_delay(report, quote)
  local scenario = report.ranked[1]
  local samples = scenario.visible and scenario.visible.copies > 0 and scenario.visible or scenario
  if samples.copies == 0 then
    local refills =
      words.value(report.totals.refill_max, "seconds", report.totals.is_refill_max_open)
    return { text = refills == "" and "nothing was written or replicated"
      or "nothing was written; the slowest refill of a lost copy: " .. refills }
  end
  local function show(key)
    local row = words.quantile(scenario, samples.delay, key)
    return ("%s is %s"):format(key, words.value(row.median, "seconds", row.lower_bound))
  end
  return { text = ("%s %s and %s in the %s%s"):format(samples.delay,
    show("p50"), show("p99"), scenario.seeds > 1 and "median run" or "only run",
    place(report, scenario.name, quote)) }
end

--- Returns what holds for the runs themselves, the gravest first.
local function describe_runs(report, limits, quote)
  local statements = describe_exceeded(report, limits, quote)
  local failures = describe_failures(report, statements[1] ~= nil, quote)
  -- The limits of `report` are what was asked. Those of a scenario rank like its other checks.
  statements = report.exceeded[1] and list.extend(statements, failures)
    or list.extend(failures, statements)
  list.sort_by(statements, function(each) return each.kind == "without_result" and 1 or 0 end)
  list.extend(statements, describe_undecided(report, limits, quote))
  return list.extend(statements, describe_loss(report, quote))
end

--- The rows of a comparison omit runs without a result, and properties that the baseline violates too. Describes the
--- first scenario in which the share of such runs has more than doubled; a smaller rise is often chance.
local function describe_more_failures(report, quote)
  for _, kind in ipairs(FAILURES) do
    for _, now in ipairs(report.scenarios) do
      local before = now.before or now
      local runs_before, runs = before.seeds + before.without_result, now.seeds + now.without_result
      if now[kind.count] * runs_before > 2 * before[kind.count] * runs then
        return { tone = "bad", kind = kind.key, command = now.troubles[kind.key]["repeat"],
          text = ("more runs%s %s: %d of %d, against %d of %d before"):format(
            place(report, now.name, quote), kind.verb, now[kind.count], runs, before[kind.count],
            runs_before) }
      end
    end
  end
end

--- Returns the statements about a comparison or a varied load, and those that the runs add to them.
local function describe_comparison(report, quote)
  local statements = report.comparison and {}
    or list.head(varied_words.capacities(report, quote), CAPACITIES_MAX)
  local more = describe_more_failures(report, quote)
  if report.comparison or report.comparisons[1] then
    local headline = comparison_view.headline(report, quote)
    local is_first = headline.is_worse or not more or (report.comparison or {}).is_gated
    list.extend(statements, is_first and { headline, more } or { more, headline })
    list.extend(statements, comparison_view.notes(report, quote))
  end
  list.extend(statements, report.comparison and {} or varied_words.notes(report, quote))
  list.extend(statements, report.comparisons[1] and {} or describe_loss(report, quote))
  local limited = describe_exceeded(report, report.limits, quote)
  local undecided = describe_undecided(report, report.limits, quote)
  if report.limits[1] then
    list.extend(limited, describe_failures(report, limited[1] ~= nil, quote))
  end
  list.extend(report.verdict == "undecided" and limited or statements, undecided)
  return report.failing[1] and list.extend(statements, limited) or list.extend(limited, statements)
end

--- Returns "up to N writes were refused", or nil. Refused writes are part of no percentile.
local function describe_refused(report)
  local most = 0
  for _, scenario in ipairs(report.scenarios) do
    most = math.max(most, outcome.worst(scenario.outcome.refused_or_unanswered))
  end
  return most > 0 and ("up to %s refused"):format(words.counted(most, "write")) or nil
end

--- Returns the harm that the first line must name although `first` does not. Every verdict names overload, and that
--- of `lag` refused writes. MEASURED also names failed runs and loss, and so does a sweep that compares values.
local function list_harms(report, first, is_compared, quote)
  local is_study_of_sweep = is_compared and report.judges_runs and not report.limits[1]
  local names_harm = report.verdict == "measured" or is_study_of_sweep
  local failures = list.filter(words.failures(report.scenarios),
    function(failure) return failure.kind ~= "lost" end)
  local harms = list.filter(list.extend(failures, describe_loss(report, quote)), function(harm)
    return names_harm and harm.kind and harm.kind ~= first.kind
  end)
  local texts = list.map(harms, function(harm) return harm.text end)
  texts[#texts + 1] = report.context and describe_refused(report) or nil
  return list.extend(texts, { varied_words.overload(report, quote) and "overloaded" })
end

local function identify_limit(limit)
  return ("%s %s %s"):format(limit.figure, limit.at_most, limit.scenario)
end

local function are_met(limits)
  local unmet = list.filter(limits, function(limit) return limit.exceeded or limit.undecided end)
  return limits[1] and not unmet[1]
end

---@param report lag.Report
---@param quote lag.Quote
---@return lag.Answer
function answer.of(report, quote)
  local is_compared = report.comparison or report.comparisons[1] or report.studies[1]
  local limits = list.extend({}, report.limits)
  for _, scenario in ipairs(is_compared and {} or report.scenarios) do
    list.extend(limits, scenario.own_limits)
  end
  limits = list.map(list.group(limits, identify_limit), function(alike) return alike[1] end)
  local statements = is_compared and describe_comparison(report, quote)
    or describe_runs(report, limits, quote)
  local unfinished = words.unfinished(report, quote)
  local is_incomplete = report.verdict == "incomplete" and unfinished
  if is_incomplete then table.insert(statements, 1, { text = unfinished }) end
  local made = list.copy(table.remove(statements, 1) or describe_delay(report, quote))
  local may_be_met = not is_incomplete and report.verdict ~= "error"
  if are_met(limits) and may_be_met then
    made.text = made.text .. (limits[2] and "; all limits are met"
      or ("; the limit on %s is met"):format(words.metric(limits[1].figure)))
  elseif are_met(report.limits) and may_be_met then
    table.insert(statements, 1, { text = "all limits that were given to report are met" })
  end
  made.verdict, made.harms = report.verdict, list_harms(report, made, is_compared, quote)
  local is_named = {}
  for _, text in ipairs(made.harms) do is_named[text] = true end
  for _, statement in ipairs(statements) do made.command = made.command or statement.command end
  made.notes = list.filter(statements, function(statement) return not is_named[statement.text] end)
  local function note(tone, text)
    made.notes[#made.notes + 1] = text and { tone = tone, text = text }
  end
  note("bad", varied_words.overload(report, quote))
  note("warn", not is_incomplete and unfinished or nil)
  note("warn", words.former_visible(report))
  note("warn", words.lean(report.scenarios))
  for _, text in ipairs((list.head(remarks.warnings(report.remarks, true), WARNINGS_MAX))) do
    note("warn", "warning: " .. quote(text))
  end
  local caveats = {}
  for _, scenario in ipairs(report.scenarios) do list.extend(caveats, scenario.notes) end
  for _, text in ipairs((list.head(caveats, WARNINGS_MAX))) do note(nil, quote(text)) end
  return made
end

return answer
