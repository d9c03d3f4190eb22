-- `replisim status`. The document comes from the network, so any member may be absent or of another type.
local format = require "sim.base.lua.format"
local json = require "sim.base.lua.json"
local status = {}

local function object(value) return json.is_object(value) and value or {} end
local function text(value) return type(value) == "string" and value or "" end
local function integer(value) return math.type(value) == "integer" and value or 0 end
local function seconds(value) return format.seconds(math.type(value) and value + 0.0 or 0) end

--- Prints where the node's Raft log ends, so that an operator can pick the survivor with the longest log. Forcing a new
--- cluster next to a working one would split it, so likelier causes of a missing leader are listed first.
local function print_log(out, log, voters)
  local generation = integer(log.generation)
  out.raw([[
  log      generation %d, ends in term %d at entry %d
  check    that its secret is that of the cluster, that it reaches the other nodes,
           and that they run: its log on standard error, and their status, tell
           only if at least half of its %d voters are lost for good:
           replisim node --force-new-cluster%s]],
    generation, integer(log.term), log.index, voters,
    generation > 1 and " --generation " .. generation + 1 or "")
end

---@param out terminal.Output
---@param node table the answer to GET /status
function status.summary(out, node)
  local manifest, log, lag = object(node.manifest), object(node.log), object(node.lag_seconds)
  local catchup, has_leader = object(node.catchup), node.has_leader == true
  out.raw("%s  %s of %s, %s%s", node.ready == true and "READY    " or "NOT READY",
    text(node.node_id), text(node.cluster_name), text(node.role),
    node.leader == true and ", leader" or has_leader and "" or ", knows no leader")
  if type(node.stale) == "string" then out.raw("  stale    %s", node.stale) end
  if type(node.awaited_peer) == "string" then
    out.raw("  waits    for %s, which may have the missing files but cannot be asked: \z
      check its clock and its peer port", node.awaited_peer)
  end
  if type(node.alias) == "string" then
    out.raw("  alias    %s: another process has joined with its name", node.alias)
  end
  out.raw("  files    %d, of which %s missing here", integer(manifest.files),
    math.type(manifest.missing) == "integer" and manifest.missing .. " are" or "some may be")
  if integer(log.index) ~= 0 and not has_leader then print_log(out, log, integer(node.voters)) end
  for index, value in ipairs(json.is_array(node.peers) and node.peers or {}) do
    local peer = object(value)
    out.raw("  %-8s %s (%s) at %s, %s", index == 1 and "peers" or "",
      text(peer.node_id), text(peer.role), text(peer.address), text(peer.state))
  end
  if integer(lag.copies) > 0 then
    out.raw("  lag      %d copies, the last after %s, the slowest after %s",
      lag.copies, seconds(lag.last), seconds(lag.worst))
  end
  out.raw("  catch-up %s, %d files in progress",
    integer(catchup.completed_at) ~= 0 and "has scanned the file manifest" or "is running",
    integer(catchup.catchup_inflight))
end

return status
