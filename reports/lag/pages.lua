-- Writes a report over many runs as files that open offline: index.html, a page for each scenario, report.csv,
-- and report.md with its pictures.
local answer = require "reports.lag.answer"
local comparison_view = require "reports.lag.comparison_view"
local csv = require "reports.lag.csv"
local delays = require "reports.run.delays"
local document = require "reports.lag.document"
local gnuplot = require "reports.run.gnuplot"
local grid = require "reports.lag.grid"
local guarantees = require "reports.run.guarantees"
local html = require "reports.run.html"
local list = require "sim.base.lua.list"
local markdown = require "reports.lag.markdown"
local outcome = require "reports.run.outcome"
local plots = require "reports.lag.plots"
local remarks = require "reports.run.remarks"
local reruns = require "reports.lag.reruns"
local tables = require "reports.lag.tables"
local varied_page = require "reports.lag.varied_page"
local varied_words = require "reports.lag.varied_words"
local words = require "reports.lag.words"

local pages = {}

--- Returns whether the report is of one run with nothing to compare it with. Then index.html has all details.
local function is_single_run(report)
  return report.totals.seeds == 1 and not report.comparison and not report.by
end

--- Returns the text that all scenarios have in common, or says that they differ.
local function common_text(scenarios, text_of)
  local groups = list.group(scenarios, function(scenario) return text_of(scenario) or "" end)
  return #groups > 1 and "depends on the scenario" or text_of(scenarios[1])
end

--- Returns nil unless all scenarios have the same `about`.
local function common_about(scenarios)
  local groups = list.group(scenarios, function(scenario) return scenario.about or "" end)
  return #groups == 1 and scenarios[1].about or nil
end

local function without_varied(config, varied)
  local rest = list.copy(config)
  for _, setting in ipairs(varied) do rest[setting.name] = nil end
  return next(rest) and rest
end

local function describe_guarantees(scenarios)
  local counts = {}
  for _, scenario in ipairs(scenarios) do
    for _, count in ipairs(scenario.guarantees) do guarantees.merge(counts, count) end
  end
  return guarantees.of_runs(counts, #scenarios > 1)
end

--- Adds the chart of a delay over time. `suffix` selects the plots of one scenario.
local function put_course(page, made, key, output, suffix)
  gnuplot.put_figure(page, output, ("%s/%s-over-time%s"):format(output.folder, key, suffix),
    ("The %s during the scenario. The tables have the numbers."):format(delays[key].name))
  page:paragraph("soft", plots.caption(made.sides, key))
end

--- Begins the page of a comparison with its headline, first table and chart. Whether the runs passed follows them.
local function write_effect(page, report, made, output)
  local verdict, reason = words.verdict(report, report.scenarios)
  local first = not made.study and comparison_view.tables(report)[1]
  local badge = made.verdict and html.fragment("%s ", html.verdict(made.verdict))
  page:put("<h1>%s%s</h1>\n", badge or "", made.sentence)
  page:put('<div class="opening%s"><div>\n', first and " beside" or "")
  page:paragraph("soft", first and first.heading or nil)
  grid.put(page, first and first.grid or varied_words.table(assert(made.study), true))
  page:put("</div><div>\n")
  put_course(page, made, made.delay, output, "")
  page:put("</div></div>\n")
  if verdict == "pass" then verdict = words.origin(report.scenarios) end
  page:put("<p>%s %s</p>\n", made.verdict and "" or html.verdict(verdict), reason)
  for _, text in ipairs(remarks.warnings(report.remarks, true)) do page:paragraph("warn", text) end
  page:rows { { "what differs", { report.comparison and words.differences(report) } },
    { "assumed", { answer.assumptions(report, made, tostring) } } }
end

--- Adds the verdict and its circumstances. Below the effect of a comparison, only the circumstances remain.
local function write_header(page, report, scenarios, collected, has_effect)
  local verdict, reason = words.verdict(report, scenarios)
  local failures = words.failures(scenarios)
  local overload = varied_words.overload(report, scenarios, tostring)
  -- PASS would suggest that the cluster kept up with every load.
  if verdict == "pass" and overload then
    verdict, reason = "overloaded", overload
  elseif overload then
    reason = reason .. " " .. overload
  end
  if has_effect then page:paragraph("warn", overload) end
  local title = scenarios[2] and #scenarios .. " scenarios" or scenarios[1].name
  local all = list.map(scenarios, function(scenario) return scenario.outcome end)
  local put = has_effect and page.circumstances or page.header
  put(page, {
    verdict = verdict, title = title .. (verdict == "pass" and outcome.reservation(all) or ""),
    reason = reason, remarks = collected, outcome = words.outcome(scenarios, tostring),
    guarantees = describe_guarantees(scenarios), about = common_about(scenarios),
  }, {
    { "violated", list.map(failures, function(failure) return failure.violated end) },
    { "configuration", { common_text(scenarios, function(scenario)
      local is_known = next(scenario.config) or
        scenario.remarks.releases[1] and not scenario.is_traced
      local config = scenario.config
      if #scenarios > 1 and report.is_study then
        config = without_varied(config, scenario.varied)
      end
      return remarks.configuration(is_known and config or nil)[2][1]
    end) } },
    { "parameters", { common_text(scenarios,
      function(scenario) return scenario.params:gsub("%-%-config %S+ ?", ""):match(".+") end) } },
    { "window", { report.window and ('only files committed in "%s"'):format(report.window) } },
  })
end

local function write_failures(page, scenarios)
  for _, failure in ipairs(words.failures(scenarios)) do
    page:put('<h2 class="bad">%s</h2>\n', failure.text)
    page:rows {
      { "example", { failure.reason } }, { "reproduce", { failure.command }, is_command = true },
    }
  end
end

--- Adds the sentence on lag, and the charts that the page does not have yet.
local function write_delays(page, report, scenarios, made, output, suffix)
  local totals = #scenarios == 1 and scenarios[1] or report.totals
  for _, key in ipairs { made.delay, made.delay == "lag" and "visible" or "lag" } do
    if key == "lag" and not made.sentence then
      page:paragraph("answer", words.answer(report, totals))
    end
    if not made.sentence or key ~= made.delay then put_course(page, made, key, output, suffix) end
    gnuplot.put_figure(page, output, ("%s/%s-percentiles%s"):format(output.folder, key, suffix),
      ("The %s by percentile. The tables have the numbers."):format(delays[key].name))
  end
end

local function write_visible(page, report, visible)
  if not visible or visible.copies == 0 then return end
  page:put("<h2>Time until writes were visible</h2>\n")
  if report.is_per_node then
    page:paragraph("soft", "These results have one sample for each write on each node.")
    grid.put(page, tables.quantiles(visible))
  end
  if visible.stage_sum_s > 0 then grid.put(page, tables.stages(visible, report)) end
  page:rows { { "slowest run", { visible.worst["repeat"] }, is_command = true } }
end

local function write_worst_run(page, report, scenario, output)
  if scenario.seeds == 0 then return end
  if scenario.seeds > 1 then
    page:put("<h2>The worst run: %s</h2>\n", words.worst_run { worst = scenario.example })
    page:rows(outcome.rows(scenario.example.outcome or {}))
    if scenario.seeds >= report.seeds_min then -- "rule of three": an event unseen in n runs has probability below 3/n
      page:put("<p>Given %d runs, up to %.2g %% of other random seeds could give a worse one \z
        (95 %% confidence).</p>\n", scenario.seeds, 300 / scenario.seeds)
    end
  end
  page:paragraph("soft", report.window and "The timeline shows the whole run.")
  report.warning = reruns.put(page, scenario, output) or report.warning
  if scenario.seeds > 1 or not scenario.is_traced then
    page:put("<p>%s:</p>\n<pre>%s</pre>\n",
      scenario.is_traced and "Report on it alone" or "Reproduce it",
      scenario.example["repeat"] or "(not known)")
  end
  if scenario.baseline and scenario.baseline.example then
    page:put("<p>Reproduce the baseline's run:</p>\n<pre>%s</pre>\n",
      scenario.baseline.example["repeat"])
  end
end

local DETAILS = {
  { make = tables.stages, about = "Shares of the total lag of each node." },
  { make = tables.nodes, about = "Times spent in a state are the mean of all runs." },
  { make = tables.transfers, about = "Sums over all runs, the largest first." },
  { make = tables.slow_copies, about = "Over all runs." },
}

local function write_scenario_details(page, report, scenario, output)
  for _, note in ipairs(scenario.notes) do page:paragraph("soft", note) end
  write_visible(page, report, scenario.visible)
  write_worst_run(page, report, scenario, output)
  page:put("<h2>Replication lag</h2>\n")
  grid.put(page, tables.quantiles(scenario))
  for _, detail in ipairs(DETAILS) do
    local source = detail.make(scenario, report)
    if #source.rows > 0 then
      page:put("<h2>%s</h2>\n", source.title)
      page:paragraph("soft", detail.about)
      grid.put(page, source)
    end
  end
  page:put("<h2>Source of these results</h2>\n")
  page:rows {
    { scenario.is_traced and "traces" or "scenario", { scenario.path } },
    { report.by, { scenario.value } },
    { "replisim", { scenario.program ~= "" and scenario.program or "not known" } },
    { "runs", { words.count(scenario.seeds) } },
  }
  page:paragraph("soft", "Quantiles are by nearest rank, and a copy that never arrived has \z
    infinite lag. Confidence intervals treat each run as one sample, because the copies of a run \z
    share its faults. They assume no particular distribution.")
  if not is_single_run(report) then page:put('<p><a href="index.html">All scenarios</a></p>\n') end
end

local function scenario_page(report, scenario, output)
  local page = html.page()
  write_header(page, report, { scenario }, scenario.remarks)
  write_delays(page, report, { scenario }, answer.of_scenario(scenario), output,
    report.scenarios[2] and "-" .. scenario.index or "")
  write_failures(page, { scenario })
  write_scenario_details(page, report, scenario, output)
  return page
end

--- Adds the tables that the top of the page does not have.
local function write_comparisons(page, report, made)
  page:paragraph("soft", report.comparisons[1] and words.POOLED)
  for index, each in ipairs(comparison_view.tables(report)) do
    if index > 1 or made.study then
      page:put("<h2>%s</h2>\n", each.heading)
      grid.put(page, each.grid)
    end
    page:rows { { "reproduce", { each.command }, is_command = true } }
  end
end

local function write_overview(page, report, made, output)
  if report.comparison then write_worst_run(page, report, made.scenarios[1], output) end
  if report.is_side_by_side then
    page:put("<h2>Side by side</h2>\n")
    grid.put(page, tables.side_by_side(report))
    page:paragraph("soft", "Percentiles over all copies, and their range over the runs.")
  end
  for _, by in ipairs(tables.by(report)) do
    page:put("<h2>%s by %s</h2>\n", by.heading, report.by)
    grid.put(page, by.grid)
  end
  if report.has_clients then
    page:put("<h2>What clients saw</h2>\n")
    grid.put(page, tables.clients(report, true))
    page:paragraph("soft", report.is_per_node and "Percentiles are over all samples of all runs.")
    page:paragraph("soft", "Maxima, outages and counts are those of the worst run, and other \z
      figures those of the median run.")
  end
  page:put("<h2>Scenarios</h2>\n")
  grid.put(page, tables.scenarios(report, true))
  page:paragraph("soft", "Lag over all copies of all runs, with 95 % confidence intervals in \z
    parentheses if there are enough seeds. A copy that never arrived has infinite lag.")
end

local function index_page(report, made, output)
  local page = html.page()
  if made.sentence then
    write_effect(page, report, made, output)
  else
    write_header(page, report, report.scenarios, report.remarks)
  end
  page:paragraph("warn", words.counted_otherwise(report))
  page:paragraph(#report.exceeded > 0 and "bad" or nil, words.limits(report))
  if report.unmet[1] then grid.put(page, tables.unmet_limits(report)) end
  write_comparisons(page, report, made)
  varied_page.put(page, report, output, made.study)
  write_delays(page, report, report.scenarios, made, output, "")
  if made.sentence then write_header(page, report, report.scenarios, report.remarks, true) end
  write_failures(page, report.scenarios)
  local abouts = words.abouts(report.scenarios)
  if abouts[1] and not common_about(report.scenarios) then
    page:put("<h2>About the scenarios</h2>\n")
    page:rows(abouts)
  end
  if report.is_study then return page end
  if is_single_run(report) then
    write_scenario_details(page, report, report.scenarios[1], output)
  else
    write_overview(page, report, made, output)
  end
  return page
end

--- Writes report.md, and removes the plots that it does not show. The pages embed theirs.
local function write_markdown(report, made, script, output)
  local pictures = {}
  for _, name in ipairs(script.files) do
    local kind = not report.warning and name:match("^" .. made.delay .. "%-(.*)%.svg$")
    if kind == "over-time" or kind == "percentiles" then
      output.write(kind .. ".svg", assert(output.read(output.folder .. "/" .. name)))
      table.insert(pictures, { file = kind .. ".svg",
        title = delays[made.delay].name .. ", " .. kind:gsub("-", " "),
        caption = kind == "over-time" and plots.caption(made.sides, made.delay) or nil })
    end
    output.remove(name)
  end
  output.write("report.md", markdown.file(report, pictures))
end

--- Writes all files. Returns a warning if gnuplot is missing or failed.
---@param source table the document of report.lua, with the members that sim/tools/search/rerun.h describes
---@param output report.Output
---@return string?
function pages.write(source, output)
  local report, template = document.load(source), output.template()
  local function write_page(name, page, subject)
    output.write(name, page:document(template, "Replication lag: " .. subject))
  end
  local script, made = gnuplot.script(output), answer.of(report, tostring)
  plots.draw(script, made.sides, "", report.window ~= nil)
  for index, scenario in ipairs(report.scenarios[2] and report.scenarios or {}) do
    plots.draw(script, answer.of_scenario(scenario).sides, "-" .. index,
      report.window ~= nil)
  end
  varied_page.draw(script, report)
  report.warning = script:run()
  write_page("index.html", index_page(report, made, output),
    is_single_run(report) and report.scenarios[1].name
    or report.is_study and varied_words.title(report.studies[1]) or "many runs")
  for _, scenario in ipairs(report.scenarios) do
    write_page(scenario.page, scenario_page(report, scenario, output), scenario.name)
  end
  output.write("report.csv", csv.text(report))
  write_markdown(report, made, script, output)
  return report.warning
end

return pages
