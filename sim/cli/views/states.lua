-- Prints the states of `run --at`: a table of the nodes, where they disagree, and what they are waiting for.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local pod_names = require "reports.run.pod_names"
local state = require "sim.run.state"
local terminal = require "sim.cli.views.terminal"
local states = {}

local ROWS_SHOWN, DETAILS_SHOWN, NAMES_SHOWN, VOTERS_SHOWN, FILES_SHOWN = 16, 7, 5, 7, 3
local HEADINGS = { "node", "role", "process", "ready", "leader", "term", "votes", "applied/log",
  "files", "missing", "pulls+queued", "unregistered" }

local function names(items, limit)
  local shown, rest = list.head(items, limit or NAMES_SHOWN)
  return table.concat(shown, ", ") .. (rest > 0 and " and " .. rest .. " more" or "")
end

local function node_names(nodes, limit)
  return names(list.map(nodes, function(node) return node.node end), limit)
end

local function yes_or_no(value) return value == nil and "-" or value and "yes" or "no" end

--- Returns the cells of a node, except its name.
local function cells(node)
  return { node.role, node.process, yes_or_no(node.ready),
    node.leads and "itself" or node.leader or node.term and "none" or "-", node.term or "-",
    yes_or_no(node.voter), (node.applied_index or "-") .. "/" .. (node.stored_index or "-"),
    node.manifest_files or "-", node.missing_count,
    node.work and node.pulls_active .. "+" .. node.pulls_queued or "-", node.registrations or "-" }
end

local function details(node)
  if node.process == "gone" then return {} end
  local lines = state.clauses(node)
  if node.unhealthy_peers and node.unhealthy_peers[1] then
    lines[#lines + 1] = "considers unhealthy: " .. names(node.unhealthy_peers)
  end
  for _, file in ipairs((list.head(node.missing, FILES_SHOWN))) do
    lines[#lines + 1] = "lacks " .. state.missing_file(node, file)
  end
  return lines
end

--- Returns sort keys that put leaders and unusual nodes first, and replaced nodes last.
local function interest(node)
  return node.process == "gone" and 2 or node.leads and 0 or 1, node.ready and 1 or 0,
    node.leader and 1 or 0, node.role == "reader" and 1 or 0, -node.missing_count
end

local function print_table(out, groups)
  local rows, widths = { HEADINGS }, {}
  for _, group in ipairs(groups) do
    rows[#rows + 1] = { node_names(group, 1), table.unpack(cells(group[1])) }
  end
  for _, row in ipairs(rows) do
    for column, cell in ipairs(row) do
      widths[column] = math.max(widths[column] or 0, #tostring(cell))
    end
  end
  for _, row in ipairs(rows) do
    out.line("  %s", (table.concat(list.map(row, function(cell, column)
      return cell .. (" "):rep(widths[column] - #tostring(cell))
    end), "  "):gsub(" +$", "")))
  end
end

local function voters_of(node, limit)
  if not node.voters then return nil end
  table.sort(node.voters)
  return node.voters[1] and names(node.voters, limit or #node.voters) or "none"
end

---@type { [1]: string, [2]: fun(node: table, limit: integer?): string? }[]
local BELIEFS = {
  { "leader", function(node)
    return node.leader and node.leader .. " in term " .. node.term or "none"
  end },
  { "voters", voters_of },
  { "primary writer", function(node) return node.primary or "none" end },
  { "compactor", function(node) return node.compactor or "none" end },
}

--- Returns the name of a cluster's only writer if that is up. It is the primary without being chosen.
local function find_only_writer(nodes)
  local writers = list.filter(nodes, function(node)
    return node.role == "writer" and node.process ~= "gone"
  end)
  return #writers == 1 and writers[1].process == "up" and writers[1].node or nil
end

--- Prints each belief of the running nodes once, or its variants if they disagree.
local function print_beliefs(out, nodes)
  local running = list.filter(nodes, function(node) return node.work end)
  for _, belief in ipairs(BELIEFS) do
    local label, value_of = belief[1], belief[2]
    local variants, rest = list.head(list.group(running, value_of), NAMES_SHOWN)
    local only_writer = label == "primary writer" and find_only_writer(nodes)
    if #variants == 1 and only_writer and not variants[1][1].primary then
      out.line("  %s: %s, as the only writer", label, only_writer)
    elseif #variants == 1 then
      out.line("  %s: %s", label, value_of(variants[1][1], VOTERS_SHOWN))
    elseif #variants > 1 then
      out.raw("  %s: %s", label, out.paint("red", "the nodes DISAGREE"))
      for _, group in ipairs(variants) do
        out.line("    %s, according to %s", value_of(group[1], VOTERS_SHOWN), node_names(group))
      end
      if rest > 0 then out.raw("    and %s", terminal.count(rest, "more variant")) end
    end
  end
end

--- Prints what nodes are waiting for, once for all that have the same lines.
local function print_details(out, nodes)
  local groups, rest = list.head(list.group(nodes, function(node)
    return details(node)[1] and table.concat(details(node), "\n")
  end), DETAILS_SHOWN)
  for _, group in ipairs(groups) do
    out.line("  %s", node_names(group))
    for _, line in ipairs(details(group[1])) do out.line("    %s", line) end
  end
  if rest > 0 then out.raw("  and %d more; --json lists all nodes", rest) end
end

local function print_cluster(out, nodes)
  local is_large = #nodes > ROWS_SHOWN
  if is_large then list.sort_by(nodes, interest) end
  local groups, rest = list.head(list.group(nodes, function(node)
    return is_large and table.concat(cells(node), " ") or node
  end), ROWS_SHOWN)
  print_table(out, groups)
  if rest > 0 then out.raw("  and %s; --json lists all nodes", terminal.count(rest, "more row")) end
  print_beliefs(out, nodes)
  print_details(out, nodes)
end

---@param out terminal.Output
---@param document table[] `states` of a result
function states.all(out, document)
  for _, moment in ipairs(document) do
    out.raw("\n%s%s", out.paint("bold", "state at " .. format.exact_seconds(moment.time_s) .. " s"),
      moment.end_s and (": after the end of the run at %.3f s"):format(moment.end_s)
      or moment.phase == "final_checks" and ", in the final checks" or "")
    local pods = pod_names.of(state.pods(moment.nodes))
    for _, node in ipairs(moment.nodes) do state.name_pods(node, pods) end
    local clusters = list.group(moment.nodes, function(node) return node.cluster or "" end)
    for _, nodes in ipairs(clusters) do
      if nodes[1].cluster then out.line("  cluster %s", nodes[1].cluster) end
      print_cluster(out, nodes)
    end
  end
end

return states
