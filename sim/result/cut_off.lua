-- Explains what kept nodes from talking to each other, for the summary of a run and for a wait that timed out.
local list = require "sim.base.lua.list"
local results = require "reports.run.result"

local cut_off = {}

local NAMES_SHOWN = 4
local UNITS = { { 86400, "days" }, { 3600, "h" }, { 60, "min" } }

--- Returns "90 s", "6 min", "2.5 h" or "12 days".
local function duration(seconds)
  for _, unit in ipairs(UNITS) do
    if seconds >= 2 * unit[1] then return ("%.3g %s"):format(seconds / unit[1], unit[2]) end
  end
  return ("%.3g s"):format(seconds)
end

local function offset(off_s)
  return duration(math.abs(off_s)) .. (off_s < 0 and " behind" or " ahead")
end

--- Returns "a, b and c" for the distinct values of `key` in the rows.
local function names(rows, key)
  local all = list.map(list.group(rows, function(row) return row[key] end),
    function(group) return group[1][key] end)
  local shown, rest = list.head(all, NAMES_SHOWN)
  local last = rest > 0 and "others" or table.remove(shown)
  return shown[1] and table.concat(shown, ", ") .. " and " .. last or last
end

--- Describes a pair from the side of the node without which the cluster continues.
local function orient(pair, pods)
  local own, off_s = pair.odd[1] == pair.nodes[1] and 1 or 2, pair.clock_off_s or { 0, 0 }
  return {
    node = pods[pair.nodes[own]], release = pair.releases[own], off_s = off_s[own],
    peer = pods[pair.nodes[3 - own]], peer_release = pair.releases[3 - own],
    peer_off_s = off_s[3 - own], cause = pair.cause, refused = pair.refused,
    tolerance_s = pair.tolerance_s,
  }
end

--- Explains the pairs that share a node and a cause. The one with the largest clock error stands for all.
local function explain_pairs(rows)
  local worst, refused, peers = rows[1], 0, names(rows, "peer")
  for _, row in ipairs(rows) do
    refused = refused + row.refused
    if math.abs(row.off_s) > math.abs(worst.off_s) then worst = row end
  end
  local texts = {
    release = ("%s ran %s, which signs requests differently from %s on %s"):format(worst.node,
      worst.release, worst.peer_release, peers),
    secret = ("%s had a different shared_secret from %s"):format(worst.node, peers),
    ["cluster-name"] = ("%s had a different cluster_name from %s"):format(worst.node, peers),
    ["unknown-node"] = ("%s was missing from the member list of %s"):format(worst.node, peers),
    clock = ("the clock of %s was %s%s, and %s accepts a difference of %s"):format(worst.node,
      offset(worst.off_s), math.abs(worst.peer_off_s) < 1 and ""
        or (" and that of %s %s"):format(worst.peer, offset(worst.peer_off_s)),
      worst.release, duration(worst.tolerance_s or 0)),
  }
  return ("%s: %d %s refused"):format(texts[worst.cause], refused,
    refused == 1 and "request was" or "requests were")
end

--- Returns one sentence for each node and cause.
---@param result { cut_off: table[], alone: table[], service: table? } these members of result.json
---@return string[]
function cut_off.sentences(result)
  local pods = results.names(result.service)
  local oriented = list.map(result.cut_off, function(pair) return orient(pair, pods) end)
  local alone = list.map(result.alone,
    function(row) return list.copy(row, { node = pods[row.node] }) end)
  local sentences = list.map(list.group(oriented,
    function(row) return row.cause .. " " .. row.release .. " " .. row.node end), explain_pairs)
  for _, rows in ipairs(list.group(alone, function(row) return row.cause .. row.note end)) do
    sentences[#sentences + 1] = names(rows, "node") .. ": " .. rows[1].note
  end
  return sentences
end

--- Returns the sentences, each after "; ".
---@param result { cut_off: table[], alone: table[], service: table? }
---@return string
function cut_off.suffix(result)
  return table.concat(list.map(cut_off.sentences(result), function(text) return "; " .. text end))
end

return cut_off
