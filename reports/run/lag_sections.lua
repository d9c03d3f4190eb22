-- The parts of a run's page that describe replication lag. Long tables are cut; the result files have all rows.
local columns = require "reports.run.columns"
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"
local list = require "sim.base.lua.list"
local plots = require "reports.run.plots"
local violations = require "reports.run.violations"

local lag_sections = {}

--- Returns a sentence on the nodes that were stale while they reported ready, or nil if there were none.
---@param result table as result.read returns it
---@return string?
function lag_sections.stale_nodes(result)
  local count, worst, worst_s = 0, "", 0
  for _, node in ipairs(result.staleness) do
    if node.value.behind > 0 then
      count = count + 1
      if (node.value.ready_max or 0) > worst_s then
        worst, worst_s = node.name, node.value.ready_max
      end
    end
  end
  return count > 0 and ("%d of %d nodes reported ready while more than 1 s behind, %s by up to %s")
    :format(count, #result.staleness, violations.subject(worst, result.pods[worst]),
      format.seconds(worst_s)) or nil
end

--- Says in one sentence whether a node was behind while it reported ready.
---@param page html.Page
---@param result table as result.read returns it
function lag_sections.put_answer(page, result)
  -- Do not report that all is well if the run failed, or if files were lost or never arrived.
  local is_sound = (result.verdict or "pass") == "pass" and result.lost.count <= 0
    and result.lag_seconds.unbounded <= 0 and #result.staleness > 0
  local text = lag_sections.stale_nodes(result)
    or is_sound and "No node reported ready while more than 1 s behind"
  page:put("<h2>Replication</h2>\n")
  if text then page:paragraph(nil, text .. ".") end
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
    "Staleness is the age of the oldest committed file that a node is missing.")
  gnuplot.put_figure(page, output, output.folder .. "/staleness", plots.STALENESS_DESCRIPTION)
  page:section(nodes, {
    label = "How far each node was behind",
    rows_max = 20, more = "The first %d of %d nodes; result.json has all.",
    columns.node("node", "name", result.pods),
    columns.seconds("ready but behind", "behind"),
    columns.seconds("max staleness while ready", "ready_max"),
    columns.seconds("not ready", "not_ready"),
    columns.seconds("down", "down"),
    columns.seconds("max staleness", "max"),
    columns.moment("at", "max_at"),
  })
end

local function put_faults(page, faults, pods)
  if #faults == 0 then return end
  page:put("<h2>Faults</h2>\n")
  page:section(faults, {
    label = "Faults",
    rows_max = 100, more = "The first %d of %d faults; faults.csv has all.",
    columns.name("fault", "kind"),
    columns.node("node", "node", pods),
    columns.moment("from", "from_s"),
    columns.seconds("for", function(fault) return fault.to_s - fault.from_s end),
    columns.text("detail", "detail"),
  })
end

local function put_lag_stages_section(page, run, output)
  if #run.groups == 0 then return end
  page:put("<h2>Where did the time go?</h2>\n")
  page:paragraph("soft",
    "The stages between the commit of a file and its arrival on a node.")
  gnuplot.put_figure(page, output, output.folder .. "/stages", "For groups of copies from fast to \z
    slow: the share of their time that each stage took. The table below has the numbers.")
  local section = { label = "Where the time of copies went", columns.name("copies", "name"),
    columns.seconds("lag up to", "slowest_s") }
  for index, stage in ipairs(run.stages) do
    table.insert(section,
      columns.percent(stage.label, function(group) return 100 * group.shares[index] end))
  end
  page:section(run.groups, section)
end

local KINDS = { lag = "new files", fill = "older than the node", refill = "lost and refetched" }

--- Shows each node's lag over the whole run. The lag within time windows is only in result.json.
local function put_lag_by_node(page, result)
  local parts = list.map(result.lag_parts, function(part) return part.window == "" and part end)
  if #parts == 0 then return end
  local function lag_quantile_getter(key)
    return function(part) return part[key] or part.missing > 0 and math.huge end
  end
  page:section(parts, {
    label = "Lag by node", rows_max = 100, more = "The first %d of %d rows; result.json has all.",
    columns.node("node", "node", result.pods),
    columns.text("files", function(part) return KINDS[part.kind] or part.kind end),
    columns.count("copies",
      function(part) return part.arrived + part.after_story + part.missing end),
    columns.seconds("median lag", lag_quantile_getter("p50")),
    columns.seconds("p99", lag_quantile_getter("p99")),
    columns.seconds("slowest", lag_quantile_getter("max")),
    columns.count("arrived in the final checks", "after_story"),
    columns.count("never arrived", "missing"),
  })
end

local function put_lag_distribution(page, run, result, output)
  page:put("<h2>How long did replication take?</h2>\n")
  if run.copy_count == 0 then
    page:put("<section>No file %s replicated in this run.</section>\n",
      result.lost.count > 0 and "was" or "had to be")
    return
  end
  page:paragraph("soft", "Lag is the time from the commit of a file until another node has stored \z
    it durably.")
  gnuplot.put_figure(page, output, output.folder .. "/distribution",
    "Share of the copies that had arrived within a given lag, by node.")
  put_lag_by_node(page, result)
end

local function put_slow_copies(page, copies, stages, pods)
  if #copies == 0 then return end
  local section = { label = "The slowest copies", columns.node("node", "node", pods),
    columns.seconds("lag", "lag_s"), columns.path("file", "path") }
  for _, stage in ipairs(stages) do
    table.insert(section, columns.seconds(stage.label, stage.key))
  end
  table.insert(section, columns.node("from", "server", pods))
  table.insert(section,
    columns.keyword("last failure", function(copy) return format.fetch_failure(copy.last_code) end))
  page:put("<h2>The slowest copies</h2>\n")
  page:section(copies, section)
end

local function put_missing_copies(page, run, pods)
  if run.missing_count == 0 then return end
  page:put("<h2>Never arrived (%d)</h2>\n", run.missing_count)
  page:section(run.missing, {
    label = "Copies that never arrived", total = run.missing_count,
    more = "The first %d of %d copies; lag.csv has all, with an empty lag.",
    columns.node("node", "node", pods),
    columns.moment("committed at", "committed_s"),
    columns.path("file", "path"),
  })
end

local function put_transfers(page, transfers, pods)
  for _, pair in ipairs(transfers) do
    if pair.server == "" then pair.server = "all others" end
  end
  if #transfers == 0 then return end
  page:put("<h2>Transfers between nodes</h2>\n")
  page:section(transfers, {
    label = "Transfers between nodes",
    rows_max = 50, more = "The %d pairs with the most bytes; result.json has more.",
    columns.node("from", "server", pods),
    columns.node("to", "puller", pods),
    columns.count("files", "files"),
    columns.bytes("bytes", "bytes"),
    columns.bytes("wasted", "wasted_bytes"),
    columns.count("refused", "refused"),
    columns.count("aborted", "broken"),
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
  put_faults(page, run.faults, result.pods)
  put_lag_stages_section(page, run, output)
  put_lag_distribution(page, run, result, output)
  put_slow_copies(page, result.slow_copies, result.live.driver and {} or run.stages, result.pods)
  put_missing_copies(page, run, result.pods)
  put_transfers(page, result.transfers, result.pods)
end

return lag_sections
