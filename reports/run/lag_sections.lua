-- The parts of a run's page that describe replication lag. Long tables are cut; the result files have all rows.
local columns = require "reports.run.columns"
local delays = require "reports.run.delays"
local format = require "sim.base.lua.format"
local gnuplot = require "reports.run.gnuplot"
local list = require "sim.base.lua.list"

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
    :format(count, #result.staleness, result.names[worst], format.seconds(worst_s)) or nil
end

--- Formats a quantile of a delay.
---@param totals table such as `lag_seconds`, as result.read returns it
---@param key string
---@return string
function lag_sections.quantile(totals, key)
  if totals.count <= 0 then return "none" end
  local seconds = totals.unbounded >= totals.count and math.huge or totals[key]
  return format.bounded(format.seconds(seconds), seconds, totals.is_lower_bound[key])
end

local function describe_refills(refills)
  local text = ("Nodes had to refill %.0f lost %s"):format(refills.count,
    refills.count == 1 and "copy" or "copies")
  if refills.unbounded > 0 then
    return ("%s; %.0f never arrived."):format(text, refills.unbounded)
  end
  return ("%s; the slowest refill took %s."):format(text, lag_sections.quantile(refills, "max"))
end

--- Says whether a node was behind while it reported ready, and how long refills took.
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
  if result.refill_seconds.count > 0 then
    page:paragraph(nil, describe_refills(result.refill_seconds))
  end
end

local function put_node_staleness_section(page, result)
  local nodes = {}
  for index, node in ipairs(result.staleness) do
    node.value.name, node.value.index = result.names[node.name], index
    nodes[index] = node.value
  end
  if #nodes == 0 then return end
  table.sort(nodes, function(a, b)
    if a.behind ~= b.behind then return a.behind > b.behind end
    if a.max ~= b.max then return a.max > b.max end
    return a.index < b.index
  end)
  page:put("<h2>Which nodes were behind?</h2>\n")
  page:section(nodes, {
    label = "How far each node was behind",
    rows_max = 20, more = "The first %d of %d nodes; result.json has all.",
    columns.name("node", "name"),
    columns.seconds("ready but behind", "behind"),
    columns.seconds("max staleness while ready", "ready_max"),
    columns.seconds("not ready", "not_ready"),
    columns.seconds("down", "down"),
    columns.seconds("max staleness", "max"),
    columns.moment("at", "max_at"),
  })
end

local function put_faults(page, faults)
  if #faults == 0 then return end
  page:put("<h2>Faults</h2>\n")
  page:section(faults, {
    label = "Faults",
    rows_max = 100, more = "The first %d of %d faults; faults.csv has all.",
    columns.name("fault", "kind"),
    columns.name("node", "node"),
    columns.moment("from", "from_s"),
    columns.seconds("for", function(fault) return fault.to_s - fault.from_s end),
    columns.text("detail", "detail"),
  })
end

--- Adds the plot and the table of a delay's stages, if it has any.
---@param page html.Page
---@param delay run.Delay
---@param samples run.Samples
---@param output report.Output
function lag_sections.put_stages(page, delay, samples, output)
  if #samples.groups == 0 then return end
  gnuplot.put_figure(page, output, output.folder .. "/" .. delay.plots.stages,
    ("For groups of %s from fast to slow: the share of their time that each stage took. The table \z
      below has the numbers."):format(delay.samples))
  local section = { label = ("Where the time of %s went"):format(delay.samples),
    columns.name(delay.samples, "name"), columns.seconds(delay.name .. " up to", "slowest_s") }
  for index, stage in ipairs(samples.stages) do
    table.insert(section,
      columns.percent(stage.label, function(group) return 100 * group.shares[index] end))
  end
  page:section(samples.groups, section)
end

local function put_lag_stages_section(page, samples, output)
  if #samples.groups == 0 then return end
  page:put("<h2>Where did the lag come from?</h2>\n")
  page:paragraph("soft",
    "The stages between the commit of a file and its arrival on a node.")
  lag_sections.put_stages(page, delays.lag, samples, output)
end

local KINDS = { lag = "new files", fill = "older than the node", refill = "lost and refetched" }

--- Adds the plot of a delay, and its table by node over the whole run. Time windows are only in result.json.
---@param page html.Page
---@param delay run.Delay
---@param all_parts table[] such as `lag_parts`
---@param output report.Output
function lag_sections.put_distribution(page, delay, all_parts, output)
  gnuplot.put_figure(page, output, output.folder .. "/" .. delay.plots.distribution,
    ("The %s by percentile, for each node."):format(delay.name))
  local parts = list.map(all_parts, function(part) return part.window == "" and part end)
  if #parts == 0 then return end
  local function quantile_getter(key)
    return function(part) return part[key] or part.missing > 0 and math.huge end
  end
  local section = {
    label = delay.name:gsub("^%l", string.upper) .. " by node",
    rows_max = 100, more = "The first %d of %d rows; result.json has all.",
    columns.name("node", "node"),
    columns.count(delay.samples,
      function(part) return part.arrived + part.after_story + part.missing end),
    columns.seconds("median", quantile_getter("p50")),
    columns.seconds("p99", quantile_getter("p99")),
    columns.seconds("slowest", quantile_getter("max")),
    columns.count(delay.done .. " in the final checks", "after_story"),
    columns.count(delay.never, "missing"),
  }
  if delay == delays.lag then
    table.insert(section, 2,
      columns.text("files", function(part) return KINDS[part.kind] or part.kind end))
  end
  page:section(parts, section)
end

local function put_lag_distribution(page, samples, result, output)
  page:put("<h2>How long did replication take?</h2>\n")
  if samples.count == 0 and #result.lag_parts == 0 then
    page:put("<section>No file %s replicated in this run.</section>\n",
      result.lost.count > 0 and "was" or "had to be")
    return
  end
  page:paragraph("soft", "Lag is the time from the commit of a file until another node has stored \z
    it durably.")
  lag_sections.put_distribution(page, delays.lag, result.lag_parts, output)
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

local function put_missing_copies(page, samples)
  if samples.missing_count == 0 then return end
  page:put("<h2>Never arrived (%d)</h2>\n", samples.missing_count)
  page:section(samples.missing, {
    label = "Copies that never arrived", total = samples.missing_count,
    more = "The first %d of %d copies; lag.csv has all, with an empty lag.",
    columns.name("node", "node"),
    columns.moment("committed at", "from_s"),
    columns.path("file", "path"),
  })
end

local function put_transfers(page, transfers)
  for _, pair in ipairs(transfers) do
    if pair.server == "" then pair.server = "all others" end
  end
  if #transfers == 0 then return end
  page:put("<h2>Transfers between nodes</h2>\n")
  page:section(transfers, {
    label = "Transfers between nodes",
    rows_max = 50, more = "The %d pairs with the most bytes; result.json has more.",
    columns.name("from", "server"),
    columns.name("to", "puller"),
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
  put_node_staleness_section(page, result)
  put_faults(page, run.faults)
  put_lag_stages_section(page, run.lag, output)
  put_lag_distribution(page, run.lag, result, output)
  put_slow_copies(page, result.slow_copies, result.live.driver and {} or run.lag.stages)
  put_missing_copies(page, run.lag)
  put_transfers(page, result.transfers)
end

return lag_sections
