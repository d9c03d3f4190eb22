-- Writes a report over many runs as files that open offline: index.html, a page for each scenario, and report.csv.
local csv = require "reports.lag.csv"
local document = require "reports.lag.document"
local gnuplot = require "reports.run.gnuplot"
local grid = require "reports.lag.grid"
local html = require "reports.run.html"
local plots = require "reports.lag.plots"
local remarks = require "reports.run.remarks"
local run_plots = require "reports.run.plots"
local tables = require "reports.lag.tables"
local words = require "reports.lag.words"

local pages = {}

--- Returns whether the report is of one run with nothing to compare it with. Then index.html has all details.
local function is_single_run(report)
  return report.totals.seeds == 1 and not report.comparison and not report.by
end

local function write_failures(page, scenarios)
  for _, failure in ipairs(words.failures(scenarios)) do
    page:paragraph("bad", failure.text)
    page:paragraph("soft", failure.reason)
    if failure.command then page:put("<pre>%s</pre>\n", failure.command) end
  end
end

local function write_worst_run(page, report, scenario, output)
  if scenario.seeds == 0 then return end
  if scenario.seeds > 1 then
    page:put("<h2>The worst run: %s</h2>\n", words.worst_run(scenario))
    if scenario.slowest_s == math.huge then
      page:put("<p>Some of its copies never arrived. ")
    elseif scenario.slowest_s then
      page:put("<p>Its latest copy took %s. ", words.seconds(scenario.slowest_s))
    else
      page:put("<p>It replicated no file. ")
    end
    if scenario.seeds >= report.seeds_min then -- "rule of three": an event unseen in n runs has probability below 3/n
      page:put("A new run is worse in at most %.2g %% of cases. ", 300 / scenario.seeds)
    end
    page:put("</p>\n")
  end
  if scenario.rerun_note ~= "" then page:paragraph("soft", scenario.rerun_note) end
  if scenario.rerun_folder ~= "" then
    gnuplot.put_figure(page, output, scenario.rerun_folder .. "/staleness",
      run_plots.STALENESS_DESCRIPTION)
  end
  if scenario.seeds > 1 or not scenario.is_traced then
    page:put("<p>%s:</p>\n<pre>%s</pre>\n", scenario.is_traced and "Report it alone" or "Repeat it",
      scenario.worst["repeat"] or "(not known)")
  end
end

local DETAILS = {
  { make = tables.stages, about = 'Shares of the lag of all copies of a node. A long time "down" \z
    asks for shorter restarts, one in the queue for more workers.' },
  { make = tables.nodes, about = "Ready but behind, not ready and down: the mean of all runs." },
  { make = tables.transfers, about = "Sums over all runs, the largest first." },
  { make = tables.slow_copies, about = "Of all runs." },
}

local function write_scenario_details(page, report, scenario, output)
  for _, note in ipairs(scenario.notes) do page:paragraph("soft", note) end
  write_worst_run(page, report, scenario, output)
  page:put("<h2>How late copies were</h2>\n")
  gnuplot.put_figure(page, output, output.folder .. "/lags-" .. scenario.index,
    "Share of copies that had arrived within a given lag; the table below sums it up")
  grid.put(page, tables.quantiles(scenario))
  for _, detail in ipairs(DETAILS) do
    local source = detail.make(scenario, report)
    if #source.rows > 0 then
      page:put("<h2>%s</h2>\n", source.title)
      page:paragraph("soft", detail.about)
      grid.put(page, source)
    end
  end
  page:put("<h2>Where this comes from</h2>\n")
  grid.put(page, tables.origin(scenario, report))
  page:paragraph("soft", "A run is the unit, since the copies of one run share its faults. \z
    Quantiles are by nearest rank, and copies that never arrived are infinitely late. The \z
    interval of the median run comes from order statistics, that of all copies from how much runs \z
    differ; no shape of a distribution is assumed.")
  if not is_single_run(report) then page:put('<p><a href="index.html">All scenarios</a></p>\n') end
end

local function scenario_page(report, scenario, output)
  local page = html.page()
  page:put("<h1>%s</h1>\n", scenario.name)
  remarks.put_first(page, scenario.remarks)
  write_failures(page, { scenario })
  remarks.put_rest(page, scenario.remarks)
  page:paragraph(nil, words.answer(report, scenario))
  write_scenario_details(page, report, scenario, output)
  return page
end

local WORST_SCENARIOS_MAX = 5

local function write_worst_scenarios(page, report)
  if #report.scenarios == 1 or #report.ranked == 0 then return end
  page:put("<section><ul>\n")
  for rank = 1, math.min(#report.ranked, WORST_SCENARIOS_MAX) do
    local scenario = report.ranked[rank]
    page:put('<li><a href="%s">%s</a>: %s</li>\n', scenario.page, scenario.name,
      words.answer(report, scenario))
  end
  page:put("</ul>")
  if #report.ranked > WORST_SCENARIOS_MAX then
    page:put('<p class="soft">These are the latest; the table below has all.</p>')
  end
  page:put("</section>\n")
end

local function write_comparison(page, report, output)
  page:put("<h2>What changed: %s</h2>\n", words.verdicts(report))
  page:put("<p>What differs: %s</p>\n", words.differences(report))
  page:put('<p class="soft">A run is compared with the run of the same seed before. A verdict \z
    needs an interval (95 %%) that lies wholly beyond the limit, and "cannot tell" is a \z
    result.</p>\n')
  gnuplot.put_figure(page, output, output.folder .. "/change",
    "New by old with its interval, a line a scenario; the table below has the same")
  grid.put(page, tables.changes(report))
  page:paragraph("soft", words.wall_time(report.comparison) or "")
  page:paragraph("soft", words.unmatched(report.comparison))
end

local function write_overview(page, report, output)
  if report.comparison then write_comparison(page, report, output) end
  if report.is_side_by_side then
    page:put("<h2>Side by side</h2>\n")
    grid.put(page, tables.side_by_side(report))
    page:paragraph("soft", "Of the median run, and between which values all runs lie.")
  end
  for _, by in ipairs(tables.by(report)) do
    page:put("<h2>%s by %s</h2>\n", by.heading, report.by)
    grid.put(page, by.grid)
  end
  page:put("<h2>Scenarios</h2>\n")
  grid.put(page, tables.scenarios(report, true))
  page:paragraph("soft", "Lags over all copies of all runs, and in brackets where they would lie \z
    with other seeds (95 %). What never arrived is infinitely late.")
end

local function index_page(report, output)
  local page = html.page()
  page:put("<h1>Replication lag%s</h1>\n", is_single_run(report) and "" or " of many runs")
  if report.window then
    page:put('<p class="soft">Only what was committed in the window "%s".</p>\n', report.window)
  end
  remarks.put_first(page, report.remarks)
  page:paragraph("warn", words.unfinished(report))
  write_failures(page, report.scenarios)
  page:paragraph(#report.exceeded > 0 and "bad" or nil, words.limits(report))
  if #report.exceeded > 0 then grid.put(page, tables.exceeded_limits(report)) end
  remarks.put_rest(page, report.remarks)
  page:paragraph("answer", words.answer(report, report.totals))
  write_worst_scenarios(page, report)
  if is_single_run(report) then
    write_scenario_details(page, report, report.scenarios[1], output)
  else
    write_overview(page, report, output)
  end
  return page
end

--- Writes all files. Returns a warning if gnuplot is missing or failed.
---@param source table the document of report.c, in which scenarios also have `band`, `rerun_folder` and `rerun_note`
---@param output report.Output
---@return string?
function pages.write(source, output)
  local report, template = document.load(source), output.template()
  local function write_page(name, page, subject)
    output.write(name, page:document(template, "Replication lag: " .. subject))
  end
  local script = plots.script(report, output)
  local warning = script:run()
  write_page("index.html", index_page(report, output),
    is_single_run(report) and report.scenarios[1].name or "many runs")
  for _, scenario in ipairs(report.scenarios) do
    write_page(scenario.page, scenario_page(report, scenario, output), scenario.name)
  end
  output.write("report.csv", csv.text(report))
  for _, name in ipairs(script.files) do output.remove(name) end -- The pages embed these plots.
  return warning
end

return pages
