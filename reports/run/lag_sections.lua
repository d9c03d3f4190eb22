-- The parts of a run's page that describe replication lag. Long tables are cut; the result files have all rows.
local columns = require "reports.run.columns"
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"
local plots = require "reports.run.plots"

local lag_sections = {}

--- Says in one sentence whether a node was behind while it reported that it was ready.
---@param page html.Page
---@param result table as result.read returns it
function lag_sections.put_answer(page, result)
  local behind_count, worst, worst_s = 0, "", 0
  for _, node in ipairs(result.staleness) do
    if node.value.behind > 0 then
      behind_count = behind_count + 1
      if (node.value.ready_max or 0) > worst_s then
        worst, worst_s = node.name, node.value.ready_max
      end
    end
  end
  -- Do not report that all is well if the run failed, or if files were lost or never arrived.
  local is_sound = (result.verdict or "pass") == "pass" and result.lost.count <= 0
    and result.lag_seconds.unbounded <= 0
  if behind_count > 1 then
    page:put('<p class="answer">%d of %d nodes said that they were ready while they had lacked a \z
      file for over a second, <span class="name">%s</span> for up to %s.</p>\n', behind_count,
      #result.staleness, worst, format.seconds(worst_s))
  elseif behind_count == 1 then
    page:put('<p class="answer"><span class="name">%s</span> was behind for up to %s while it \z
      said that it was ready.</p>\n', worst, format.seconds(worst_s))
  elseif is_sound and #result.staleness > 0 then
    page:paragraph("answer",
      "No node was behind for more than a second while it said that it was ready.")
  end
end

local function put_node_staleness_section(page, result, output)
  local nodes = {}
  for index, node in ipairs(result.staleness) do
    node.value.name, node.value.index = node.name, index
    nodes[index] = node.value
  end
  if #nodes == 0 then return end
  table.sort(nodes, function(a, b)
    if a.behind ~= b.behind then return a.behind > b.behind end
    if a.max ~= b.max then return a.max > b.max end
    return a.index < b.index
  end)
  page:put("<h2>Which nodes were behind?</h2>\n")
  page:paragraph("soft",
    "Staleness: for how long a node has lacked the committed file that it has lacked longest.")
  gnuplot.put_figure(page, output, output.folder .. "/staleness", plots.STALENESS_DESCRIPTION)
  page:section(nodes, {
    label = "How far each node was behind",
    rows_max = 20, more = "The first %d of %d nodes; result.json has all.",
    columns.name("node", "name"),
    columns.seconds("ready, but behind for", "behind"),
    columns.seconds("longest at once", "ready_max"),
    columns.seconds("not ready for", "not_ready"),
    columns.seconds("down for", "down"),
    columns.seconds("stalest ever", "max"),
    columns.moment("at", "max_at"),
  })
end

local function put_faults(page, faults)
  if #faults == 0 then return end
  page:put("<h2>Faults</h2>\n")
  page:section(faults, {
    label = "Faults in the story",
    rows_max = 100, more = "The first %d of %d faults; faults.csv has all.",
    columns.name("fault", "kind"),
    columns.name("node", "node"),
    columns.moment("from", "from_s"),
    columns.seconds("for", function(fault) return fault.to_s - fault.from_s end),
    columns.text("detail", "detail"),
  })
end

local function put_lag_stages_section(page, run, output)
  if #run.groups == 0 then return end
  page:put("<h2>Where did the time go?</h2>\n")
  page:paragraph("soft",
    "Between the commit of a file and its arrival on a node, for copies that arrived.")
  gnuplot.put_figure(page, output, output.folder .. "/stages", "For groups of copies from fast to \z
    slow: the share of their time that each stage took. The table below has the figures.")
  local section = { label = "Where the time of copies went", columns.name("copies", "name"),
    columns.seconds("lag up to", "slowest_s") }
  for index, stage in ipairs(run.stages) do
    table.insert(section,
      columns.percent(stage.label, function(group) return 100 * group.shares[index] end))
  end
  page:section(run.groups, section)
end

local KINDS = { lag = "new files", fill = "older than the node", refill = "had it, and lost it" }

--- Shows each node's lag over the whole run. The lag within time windows is only in result.json.
local function put_lag_by_node(page, result)
  local parts = {}
  for _, part in ipairs(result.lag_parts) do
    if part.window == "" then parts[#parts + 1] = part end
  end
  if #parts == 0 then return end
  local function lag_quantile_getter(key)
    return function(part) return part[key] or part.missing > 0 and math.huge end
  end
  page:section(parts, {
    label = "Lag by node", rows_max = 100, more = "The first %d of %d rows; result.json has all.",
    columns.name("node", "node"),
    columns.text("files", function(part) return KINDS[part.kind] or part.kind end),
    columns.count("copies",
      function(part) return part.arrived + part.after_story + part.missing end),
    columns.seconds("median lag", lag_quantile_getter("p50")),
    columns.seconds("99 % within", lag_quantile_getter("p99")),
    columns.seconds("slowest", lag_quantile_getter("max")),
    columns.count("only after the story", "after_story"),
    columns.count("never arrived", "missing"),
  })
end

local function put_lag_distribution(page, run, result, output)
  page:put("<h2>How late were copies?</h2>\n")
  if run.copy_count == 0 then
    page:put("<section>No file %s replicated in this run.</section>\n",
      result.lost.count > 0 and "was" or "had to be")
    return
  end
  page:paragraph("soft", "Lag: from the commit of a file to the moment when a node had it, whole \z
    and safe from a power loss; its maker does not count.")
  gnuplot.put_figure(page, output, output.folder .. "/distribution",
    "Share of the copies that had arrived within a given lag, by node.")
  put_lag_by_node(page, result)
end

local function put_slow_copies(page, copies, stages)
  if #copies == 0 then return end
  local section = { label = "The slowest copies", columns.name("node", "node"),
    columns.seconds("lag", "lag_s"), columns.path("file", "path") }
  for _, stage in ipairs(stages) do
    table.insert(section, columns.seconds(stage.label, stage.key))
  end
  table.insert(section, columns.name("from", "server"))
  table.insert(section,
    columns.keyword("last failure", function(copy) return format.fetch_failure(copy.last_code) end))
  page:put("<h2>The slowest copies</h2>\n")
  page:section(copies, section)
end

local function put_missing_copies(page, run)
  if run.missing_count == 0 then return end
  page:put("<h2>Never arrived (%d)</h2>\n", run.missing_count)
  page:section(run.missing, {
    label = "Copies that never arrived", total = run.missing_count,
    more = "The first %d of %d copies; lag.csv has all, with an empty lag.",
    columns.name("node", "node"),
    columns.moment("committed at", "committed_s"),
    columns.path("file", "path"),
  })
end

local function put_transfers(page, transfers)
  if #transfers == 0 then return end
  page:put("<h2>Who served whom?</h2>\n")
  page:section(transfers, {
    label = "Who served whom",
    rows_max = 50, more = "The %d pairs with the most bytes; result.json has more.",
    columns.name("server",
      function(pair) return pair.server == "" and "all others" or pair.server end),
    columns.name("to", "puller"),
    columns.count("files", "files"),
    columns.bytes("bytes", "bytes"),
    columns.bytes("of them wasted", "wasted_bytes"),
    columns.count("refused", "refused"),
    columns.count("broken", "broken"),
    columns.count("retries", "retries"),
  })
end

--- Adds all sections on lag, with the plots that the output folder holds.
---@param page html.Page
---@param run run.Run
---@param result table as result.read returns it
---@param output report.Output
function lag_sections.put(page, run, result, output)
  put_node_staleness_section(page, result, output)
  put_faults(page, run.faults)
  put_lag_stages_section(page, run, output)
  put_lag_distribution(page, run, result, output)
  put_slow_copies(page, result.slow_copies, result.live.driver and {} or run.stages)
  put_missing_copies(page, run)
  put_transfers(page, result.transfers)
end

return lag_sections
