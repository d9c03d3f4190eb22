-- Writes index.html of one run, with its plots.
local client_sections = require "reports.run.client_sections"
local clients = require "reports.run.clients"
local columns = require "reports.run.columns"
local effects = require "reports.run.effects"
local files = require "reports.run.files"
local format = require "sim.base.lua.format"
local guarantees = require "reports.run.guarantees"
local html = require "reports.run.html"
local lag_sections = require "reports.run.lag_sections"
local list = require "sim.base.lua.list"
local load = require "reports.run.load"
local outcome = require "reports.run.outcome"
local plots = require "reports.run.plots"
local read_result = require "reports.run.result".read
local remarks = require "reports.run.remarks"
local timeline_plot = require "reports.run.timeline_plot"
local violations = require "reports.run.violations"

local run_page = {}

local function put_header(page, run, result)
  local figures, is_pass = outcome.read(run.result.outcome), result.verdict == "pass"
  local lines = load.lines(result.load, result.recovery, result.outcome.held_up)
  local is_overloaded = is_pass and lines[1] and lines[1].is_overload
  local reservation =
    outcome.reservation({ figures }, guarantees.are_unjudged(result.guarantees) and "")
  page:header({
    verdict = result.verdict or "error",
    title = (result.scenario or "(no name)") .. (is_pass and reservation or "")
      .. (is_overloaded and "; overloaded" or ""),
    about = result.about, reason = result.reason, remarks = run.remarks,
    outcome = list.extend(outcome.rows(figures), { outcome.defect(result.outcome) }),
    guarantees = guarantees.of_run(result.guarantees),
  }, {
    remarks.configuration(run.result.config),
    { "not checked", { result.without[1] and table.concat(result.without, ", ") } },
    { "parameters", { remarks.settings(run.result.params) } },
    { "run", { ("seed %s, %s"):format(run.seed,
      result.live.driver and "real processes, driver " .. result.live.driver or "simulated") } },
  })
  page:paragraph("bad", result.error)
  if result.verdict == "error" then
    page:paragraph("bad", "This run is partial, and has no verdict. The page shows only what \z
      happened until the error.")
  end
  if lines[1] then
    page:rows(list.map(lines, function(line) return { line.label, { line.text } } end))
  end
end

--- Adds the `replisim explain` command line that shows why a file was lost.
local function put_explain_command(page, arguments)
  if not arguments or arguments.command ~= "run" then return end
  local has = {}
  for _, option in ipairs(arguments.options or {}) do has[option[1]] = true end
  if has["--live"] or has["--measure-only"] then return end
  page:put("<pre>replisim explain %s%s</pre>\n", arguments.text,
    has["--no-loss"] and "" or " --no-loss")
end

local function put_lost_files(page, lost, lost_writes, arguments)
  if lost.count <= 0 then return end
  page:put('<h2 class="bad">Lost %s (%.0f)</h2>\n', clients.lost_noun(2, lost_writes), lost.count)
  if lost_writes > 0 then page:put("<p>%s.</p>\n", clients.lost_writes(lost_writes)) end
  -- The first loss is also described in a sentence, which a narrow screen shows in full.
  for _, first in ipairs((list.head(lost.files, 1))) do
    page:put("<p>The first was <code>%s</code>, at %.3f s: %s.</p>\n", first.path, first.time_s,
      first.reason)
  end
  put_explain_command(page, arguments)
  page:section(lost.files, {
    label = "Lost files", total = lost.count,
    rows_max = 500, more = "The first %d of %.0f lost files.",
    columns.moment("lost at", "time_s"),
    columns.sentence("what happened", "reason"),
    columns.sentence("file", function(file)
      local separator = file.cluster == "" and "" or ": "
      return html.fragment("<code>%s%s%s</code>", file.cluster, separator, file.path)
    end),
    columns.name("last copy on", function(file) return file.pod or file.node end),
    columns.bytes("size", "size_bytes"),
  })
end

--- Returns true if a violation has the rank "data lost", although no file has vanished from all disks.
local function is_loss_on_disk(result)
  return result.lost.count <= 0 and #list.filter(result.violations, violations.is_data_loss) > 0
end

local function put_key_numbers(page, result)
  local lag, figures = result.lag_seconds, {}
  local function add(label, value, is_bad)
    figures[#figures + 1] = { label, value, is_bad = is_bad }
  end
  local function add_count(label, count, is_bad)
    add(label, ("%.0f"):format(count), is_bad and count > 0)
  end
  local has_loss = result.lost.count > 0 or is_loss_on_disk(result)
  if not is_loss_on_disk(result) then
    add_count(clients.lost_noun(2, result.writes.lost) .. " lost", result.lost.count, true)
  end
  if result.service.unregistered.count > 0 then
    add_count("files never registered", result.service.unregistered.count, true)
  end
  if lag.unbounded > 0 or not has_loss then -- Lag ignores lost files, so a 0 would mislead.
    add_count("copies never arrived", lag.unbounded, true)
  end
  add("median lag", lag_sections.quantile(lag, "p50"))
  add("p99 lag", lag_sections.quantile(lag, "p99"))
  add("slowest copy", lag_sections.quantile(lag, "max"))
  if result.refill_seconds.count > 0 then
    add("slowest refill", lag_sections.quantile(result.refill_seconds, "max"))
  end
  add_count("nodes", result.nodes)
  add_count("files", result.files)
  add("replicated", format.bytes(result.bytes_replicated))
  add(result.live.driver and "scenario time" or "virtual time",
    format.seconds(result.virtual_seconds))
  page:figures(figures)
end

local CAUSES_MAX = 100

local function put_violations(page, result)
  page:put("<h2>Violations (%d)</h2>\n<section>\n", #result.violations)
  for _, causes in ipairs((list.head(violations.fold(result.violations), CAUSES_MAX))) do
    local first, shown, rest = causes[1][1], list.head(causes, CAUSES_MAX)
    page:put('<h3 class="%s">%s%s</h3>\n', first.tolerated and "warn" or "bad",
      violations.title(first), first.tolerated and ", accepted" or "")
    for _, cause in ipairs(shown) do
      page:put('<p>%s<br><span class="soft">%.3f s; %s</span></p>\n',
        violations.sentence(cause[1]), cause[1].time_s, violations.circumstances(cause))
    end
    page:paragraph("soft", rest > 0 and rest .. " more causes are in result.json." or nil)
  end
  page:paragraph("soft", is_loss_on_disk(result) and '"Data lost" is the rank of a violated \z
    property. No accepted file has vanished from all disks, but the cluster may never serve some \z
    of them.' or nil)
  page:put("</section>\n")
end

local COUNTERS_MAX = 64

--- The columns are the counters of the first node, since all nodes have the same ones.
local function put_counters(page, nodes, names)
  if #nodes == 0 or #nodes[1].value == 0 then return end
  local section = { label = "Download counters",
    columns.name("node", function(node) return names[node.name] end) }
  for _, node in ipairs(nodes) do
    node.counts = {}
    for _, counter in ipairs(node.value) do node.counts[counter.name] = counter.value end
  end
  for index = 1, math.min(#nodes[1].value, COUNTERS_MAX) do
    local name = nodes[1].value[index].name
    table.insert(section, columns.count(name, function(node) return node.counts[name] or 0 end))
  end
  page:put("<h2>Download counters</h2>\n")
  page:section(nodes, section)
end

local function put_comparison(page, rows)
  if #rows == 0 then return end
  page:put("<h2>Compared with the simulation</h2>\n")
  page:section(rows, {
    label = "Comparison with the simulation",
    columns.name("what", "what"), columns.text("simulated", "simulated"),
    columns.text("live", "live"),
    columns.text("result", function(row) return row.agrees and "agrees" or "differs" end),
  })
end

local function put_metrics(page, metrics)
  if #metrics == 0 then return end
  page:put("<h2>Metrics of the scenario</h2>\n")
  page:section(metrics, {
    label = "Metrics of the scenario",
    columns.name("metric", "name"),
    columns.count("samples", function(metric) return metric.value.count end),
    columns.real("last", function(metric) return metric.value.last end),
    columns.real("maximum", function(metric) return metric.value.max end),
  })
end

--- Writes the plots and the page. Returns a warning if gnuplot is missing or failed.
---@param run run.Run
---@param output report.Output
---@return string?
function run_page.write(run, output)
  local page, result = html.page(), read_result(run.result, run.stages.lag)
  files.read(run, result, output)
  local figure, warning = plots.draw(run, result.names, output)
  put_header(page, run, result)
  if warning then page:put("<section>%s</section>\n", warning) end
  if figure and not warning then
    timeline_plot.put(page, output, figure)
    page:paragraph("soft", figure.about)
    if run.timeline.idle[1] then
      page:put("<details><summary>Resources that were never busy</summary><p>%s</p></details>\n",
        table.concat(run.timeline.idle, "; "))
    end
  end
  put_lost_files(page, result.lost, result.writes.lost, run.arguments)
  if #result.violations > 0 then put_violations(page, result) end
  lag_sections.put_answer(page, result)
  put_key_numbers(page, result)
  effects.put(page, run.result, result.names)
  put_comparison(page, result.live.compared)
  client_sections.put(page, run, result, output)
  lag_sections.put(page, run, result, output)
  page:put("<h2>Reproduce this run</h2>\n<pre>%s</pre>\n", result["repeat"])
  page:paragraph("soft", not result.live.driver and "fingerprint " .. result.fingerprint or nil)
  put_counters(page, result.counters, result.names)
  put_metrics(page, result.metrics)
  page:rows { { "conditions met", result.reached } }
  plots.remove_narrow(output)
  local title = ("%s, seed %s"):format(result.scenario or "run", run.seed)
  output.write("index.html", page:document(output.template(), title))
  return warning
end

return run_page
