-- The summary of a report over many runs on the terminal. The conclusion comes first.
local answer = require "reports.lag.answer"
local clients = require "reports.run.clients"
local comparison_view = require "reports.lag.comparison_view"
local delays = require "reports.run.delays"
local document = require "reports.lag.document"
local format = require "sim.base.lua.format"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"
local remarks = require "reports.run.remarks"
local tables = require "reports.lag.tables"
local varied_words = require "reports.lag.varied_words"
local words = require "reports.lag.words"

local terminal = {}

-- Up to this many scenarios are described in full. With more there is a table, and only the worst is described.
local DESCRIBED_MAX = 6

--- Breaks a sentence before words, so that no new line begins like a command of a CI system.
local function wrap(text, indent)
  local cut = #text > grid.COLUMNS and text:sub(1, grid.COLUMNS + 2):match("^.*[^%s%d]() %w")
  if not cut then return text end
  return text:sub(1, cut - 1) .. "\n" .. wrap((indent or "   ") .. text:sub(cut), indent)
end

---@param colours table<string, string> the escape sequences that begin each tone, and `plain`, which ends it
---@return table screen collects the lines
local function new_screen(colours)
  local screen = { lines = {} }
  function screen.line(template, ...) table.insert(screen.lines, template:format(...)) end
  function screen.paint(tone, text) return colours[tone] .. text .. colours.plain end
  function screen.grid(source, key_count)
    screen.line("%s", grid.terminal(source, screen.paint, key_count))
  end
  return screen
end

--- Prints the quantiles of a delay. `samples` is a scenario, or its member `visible`.
local function print_delay(screen, samples, seeds_min)
  local delay, has_p99 = delays[samples.delay], samples.copies >= words.P99_COPIES_MIN
  screen.line("  %-12s p50 %s%s, max %s (%s)",
    delay == delays.visible and "per node" or delay.key, words.estimate(samples.lag.p50),
    has_p99 and ", p99 " .. words.estimate(samples.lag.p99) or "",
    words.estimate(samples.lag.max), words.worst_run(samples))
  if not samples.is_distributed and samples.seeds > 1 then
    screen.line("               of the median run: these results have no lag histograms")
  elseif samples.seeds >= seeds_min then
    screen.line("               over all %s of all runs, with 95 %% confidence intervals",
      delay == delays.visible and "samples" or delay.samples)
  end
end

--- Prints the stages that took at least 1 % of a delay, as the summary of a run does.
local function print_stages(screen, label, samples, stages)
  if (samples.stage_sum_s or 0) <= 0 then return end
  local parts = list.map(stages, function(stage)
    local share = 100 * samples.stages[stage.key] / samples.stage_sum_s
    return share >= 1 and ("%s %.0f %%"):format(stage.description, share)
  end)
  screen.line("  %-12s %s", label, table.concat(parts, ", "))
end

local function print_refills(screen, scenario)
  if scenario.refill_p99 then
    screen.line("  refill       time to refill after a loss: p99 %s, max %s",
      words.value(scenario.refill_p99, "seconds", scenario.is_refill_p99_open),
      words.value(scenario.refill_max, "seconds", scenario.is_refill_max_open))
  end
end

local function format_scenario_headline(screen, report, scenario)
  local parts = { ("%d %s%s"):format(scenario.seeds, scenario.is_traced and "run" or "seed",
    scenario.seeds == 1 and "" or "s") }
  if report.window then parts[2] = ('window "%s"'):format(report.window) end
  parts[#parts + 1] = scenario.copies == 1 and "1 copy" or words.count(scenario.copies) .. " copies"
  if scenario.missing > 0 then
    parts[#parts + 1] = screen.paint("bad", words.count(scenario.missing) .. " missing")
  end
  if scenario.lost_files > 0 then
    parts[#parts + 1] = screen.paint("bad", ("%s %s lost"):format(words.count(scenario.lost_files),
      clients.lost_noun(scenario.lost_files, scenario.lost_writes)))
  elseif scenario.missing == 0 and scenario.failed_runs == 0 then
    -- A failed run may have files that were never registered, and so have no copies to count.
    parts[#parts + 1] = "none missing"
  end
  local clauses = { table.concat(parts, ", ") }
  if scenario.outdated > 0 then
    clauses[2] = words.count(scenario.outdated) .. " replaced or deleted before they arrived"
  end
  if scenario.without_result > 0 then
    clauses[#clauses + 1] = scenario.without_result .. " more ended without a result"
  end
  return table.concat(clauses, "; ")
end

local function print_outcome(screen, scenarios)
  for _, line in ipairs(outcome.lines(words.outcome(scenarios))) do
    screen.line("%s", wrap(line, (" "):rep(14)))
  end
end

local function print_scenario(screen, report, scenario)
  screen.line("\n%s   %s", scenario.name, format_scenario_headline(screen, report, scenario))
  if #report.scenarios > 1 then
    screen.line("  release      %s", remarks.release(scenario.remarks))
  end
  if report.scenarios[2] then print_outcome(screen, { scenario }) end
  if not scenario.visible then
    screen.line("  visible      not recorded in these results")
  elseif scenario.visible.copies > 0 then
    if scenario.is_per_node then print_delay(screen, scenario.visible, report.seeds_min) end
    print_stages(screen, "wait stages", scenario.visible, report.stages.visible)
  end
  if scenario.copies > 0 then
    print_delay(screen, scenario, report.seeds_min)
    print_stages(screen, "lag stages", scenario, report.stages.lag)
  end
  print_refills(screen, scenario)
  if scenario.behind_runs > 0 then
    screen.line("  stale        a ready node was more than %s behind in %s%s%s",
      words.seconds(report.fresh_s), words.behind_runs(scenario),
      scenario.ready_stalest and ", by up to " .. words.seconds(scenario.ready_stalest) or "",
      scenario.is_stalest_open and " or more" or "")
  end
  if scenario.copies > 0 or scenario.example.outcome then
    screen.line("  worst run    %s", scenario.example["repeat"] or "not known")
  end
  for index, note in ipairs(scenario.notes) do
    screen.line("  %-12s %s", index == 1 and "note" or "", note)
  end
end

local function print_warnings(screen, report, is_first)
  for _, text in ipairs(remarks.warnings(report.remarks, is_first)) do
    screen.line("warning  %s", text)
  end
end

local function print_failures_and_limits(screen, report)
  local unfinished, limits = words.unfinished(report), words.limits(report)
  if unfinished then screen.line("%s", screen.paint("warn", unfinished)) end
  for _, failure in ipairs(words.failures(report.scenarios)) do
    screen.line("%s", screen.paint("bad", failure.text))
    if failure.violated then screen.line("  Violated: %s.", failure.violated) end
    if failure.reason then screen.line("  %s", failure.reason) end
    if failure.command then screen.line("  %s", failure.command) end
  end
  print_warnings(screen, report, true)
  if report.unmet[1] then
    screen.line("%s\n", screen.paint(report.exceeded[1] and "bad" or "warn", limits))
    screen.grid(tables.unmet_limits(report))
    screen.line("")
  elseif limits then
    screen.line("%s", screen.paint("good", limits))
  end
end

--- Prints the tables. If there are many, it prints only the first and those with a change.
local function print_comparisons(screen, report)
  local all, omitted = comparison_view.tables(report), 0
  for index, each in ipairs(all) do
    if index == 1 or each.is_notable or #all <= DESCRIBED_MAX then
      screen.line("\n%s", each.heading)
      screen.grid(each.grid)
      if each.command then screen.line("reproduce: %s", each.command) end
    else
      omitted = omitted + 1
    end
  end
  if omitted > 0 then screen.line("\nNo change in %d more; --json lists all.", omitted) end
  for _, each in ipairs(report.problems) do
    screen.line("\n%s: %s\nreproduce: %s", each.scenario, each.text, each.command or "not known")
  end
  if report.failing[1] then
    screen.line("accept:    --accept %s", format.shell_word(table.concat(report.failing, ",")))
  end
  if all[1] then screen.line("%s", report.comparison and "" or wrap(words.POOLED) .. "\n") end
end

local function print_differences(screen, report)
  local wall_time = words.wall_time(report.comparison)
  screen.line("What differs: %s", words.differences(report))
  if wall_time then screen.line("%s", wall_time) end
end

local function print_studies(screen, report)
  local overload = varied_words.overload(report, report.scenarios, tostring)
  if overload then screen.line("%s %s", screen.paint("bad", "Overloaded."), overload) end
  for _, study in ipairs(report.studies) do
    for _, sentences in ipairs(varied_words.conclusions(study, tostring)) do
      local prefix = report.studies[2] and study.scenario .. ": " or ""
      for index, sentence in ipairs(sentences) do
        screen.line("%s", wrap((index == 1 and prefix or "  ") .. sentence))
      end
    end
    screen.line("\n%s%s", varied_words.title(study),
      study.params == "" and "" or ", " .. study.params)
    screen.grid(varied_words.table(study, false), #study.keys)
    screen.line("%s", varied_words.note(report, study) or "")
  end
end

---@param source table the document of report.lua, with `colours`
---@return string
function terminal.render(source)
  local report = document.load(source)
  local screen = new_screen(report.colours)
  local made = answer.of(report, tostring)
  if made.sentence and not made.study then
    screen.line("%s", made.verdict and made.verdict:upper() .. "  " .. made.sentence
      or wrap(made.sentence))
    print_comparisons(screen, report)
  end
  if report.comparison then print_differences(screen, report) end
  local counted_otherwise = words.counted_otherwise(report)
  if counted_otherwise then screen.line("%s", wrap(counted_otherwise)) end
  print_failures_and_limits(screen, report)
  print_studies(screen, report)
  if made.study then print_comparisons(screen, report) end
  if not made.sentence then
    print_outcome(screen, report.scenarios)
    screen.line("%s", words.answer(report, report.totals))
  end
  print_warnings(screen, report, false)
  screen.line("release  %s", remarks.release(report.remarks))
  if report.is_side_by_side then
    screen.line("")
    screen.grid(tables.side_by_side(report))
  end
  for _, by in ipairs(tables.by(report)) do
    screen.line("\n%s", by.heading)
    screen.grid(by.grid, 1)
  end
  if report.comparison then return table.concat(screen.lines, "\n") .. "\n" end
  local is_long = #report.scenarios > DESCRIBED_MAX
  if is_long and not report.by and not report.is_study then
    if report.has_clients then
      screen.line("")
      screen.grid(tables.clients(report, false), 1)
    end
    screen.line("")
    screen.grid(tables.scenarios(report, false), 1)
  end
  local described = (is_long or report.by or report.is_study) and { report.ranked[1] }
    or document.by_rank(report)
  for _, scenario in ipairs(described) do print_scenario(screen, report, scenario) end
  return table.concat(screen.lines, "\n") .. "\n"
end

--- Returns the sentence that a sweep prints below its summary, or "" if it compared nothing.
---@param source table the document of report.lua
---@return string
function terminal.answer(source)
  local sentence = answer.of(document.load(source), tostring).sentence
  return sentence and wrap("effect: " .. sentence .. ".") .. "\n" or ""
end

return terminal
