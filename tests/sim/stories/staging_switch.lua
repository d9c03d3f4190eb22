-- Tests the one-way switch of arc-27.01 to staged compaction (protocol/arc_models/node_capability.c).
local OLD, NEW = "arc-26.09", "arc-27.01"

---@type table<string, fun(c: replisim.Cluster)>
local cases = {}
-- These cases begin with a cluster of the new release.
local begins_new = { refuses_older = true, survives_restarts = true, all_roll_back = true }

---@param c replisim.Cluster
---@return boolean
local function is_enabled_soon(c)
  return c:wait_event("staging-enabled", { timeout = "40s" }) ~= nil
end

--- Adds an older reader, and returns whether it gets a new file.
---@param c replisim.Cluster
---@return boolean
local function admits_older(c)
  local older = c:add{ release = OLD }
  local refused = c:wait_event("join-refused", { timeout = "20s" })
  c:flush{ files = 1 }
  c:sleep("20s")
  local is_admitted = older:holds_all()
  c:check(is_admitted == (refused ~= older), "the event join-refused is wrong")
  if not is_admitted then older:restart{ release = NEW } end
  return is_admitted
end

---@param c replisim.Cluster
---@param id string
---@param release string
local function restart(c, id, release)
  c:node(id):restart{ release = release }
  c:sleep("20s")
end

function cases.refuses_older(c)
  c:check(not admits_older(c), "an older node joins")
end

function cases.survives_restarts(c)
  for _, id in ipairs{ "writer-1", "reader-1", "reader-2" } do
    c:snapshot(id)
    c:node(id):restart{}
    c:sleep("6s")
  end
  c:check(not admits_older(c), "an older node joins")
end

-- An older leader knows nothing of the switch.
function cases.all_roll_back(c)
  for _, id in ipairs{ "writer-1", "reader-1", "reader-2" } do restart(c, id, OLD) end
  c:check(admits_older(c), "an older leader refuses an older node")
end

function cases.leader_first(c)
  restart(c, "writer-1", NEW)
  restart(c, "reader-1", NEW)
  c:check(not is_enabled_soon(c), "the switch ignores an older node")
  c:node("reader-2"):restart{ release = NEW, down = "1s" }
  c:check(is_enabled_soon(c), "the switch stays off")
end

-- The older leader recorded the readers without their capability.
function cases.leader_last(c)
  for _, id in ipairs{ "reader-1", "reader-2", "writer-1" } do restart(c, id, NEW) end
  c:check(not is_enabled_soon(c), "the switch ignores records without the capability")
  restart(c, "reader-1", NEW)
  c:node("reader-2"):stop{}
  c:check(is_enabled_soon(c), "the switch stays off after a second restart")
  c:node("reader-2"):start{}
end

-- The last older node has only left for a restart.
function cases.older_node_restarts(c)
  restart(c, "writer-1", NEW)
  restart(c, "reader-1", NEW)
  local older = c:node("reader-2")
  older:stop{}
  c:check(is_enabled_soon(c), "the switch waits for a node that has left")
  c:check(not admits_older(c), "an older node joins")
  older:start{ release = NEW }
end

return {
  name = "staging-switch",
  about = "Staged compaction is enabled once all recorded nodes can stage, and then older nodes are refused.",
  params = { case = "refuses_older" },
  cluster = function(params)
    return { writers = 1, readers = 2, release = begins_new[params.case] and NEW or OLD }
  end,
  closing = "short",
  run = function(c)
    cases[c.params.case](c)
  end,
}
