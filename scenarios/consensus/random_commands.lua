-- The leader receives random commands over so few names that they often conflict: files move between databases, merges
-- start, overlap and are withdrawn, rewrites come late, nodes join and leave. Many are refused. The model of the
-- manifest defines the expected effect of each. Nodes sometimes restore a snapshot. No disk has these files.
local PATHS = { "a/1", "a/2", "a/3", "b/1", "b/2", "c/1" }
local NODES = { "spare-1", "spare-2" }

local function json(fields)
  local pairs_text = {}
  for key, value in pairs(fields) do
    local text = type(value) == "table" and json(value) or ("%q"):format(value)
    pairs_text[#pairs_text + 1] = ("%q:%s"):format(key, text)
  end
  return "{" .. table.concat(pairs_text, ",") .. "}"
end

local function hash(rng) return rng:pick{ "a", "b" }:rep(64) end
local function maybe(rng, chance, value) return rng:chance(chance) and value or nil end

local function registration(c, path, replaces)
  local rng = c.rng
  local file = { path = path, sha256 = hash(rng), size_bytes = rng:pick{ 0, 1, 1 << 33 },
    database = rng:chance(0.7) and path:sub(1, 1) or rng:pick{ "a", "c", "" },
    measurement = rng:pick{ "cpu", "mem" }, tier = rng:pick{ "hot", "cold" }, origin_node_id = "writer-1",
    lsn = rng:int(0, 1), partition_time = "2026-04-11T16:00:00+02:00",
    created_at = ("2026-04-11T16:00:0%d.%dZ"):format(rng:int(0, 3), rng:int(0, 1)) }
  local rewrites = maybe(rng, 0.3, hash(rng) .. rng:pick{ "", hash(rng) })
  return { type = rng:pick{ "RegisterFile", "UpdateFile" },
    payload = json{ file = file, replaces = replaces, rewrites = rewrites } }
end

-- Returns a random file command and its path, often `last_path`. The first two paths are mostly outputs of merges.
local function file_operation(c, last_path)
  local rng, kind = c.rng, c.rng:int(1, 10)
  local path = maybe(rng, 0.4, last_path) or rng:pick(PATHS)
  local is_output = path == PATHS[1] or path == PATHS[2]
  if kind <= 4 then return registration(c, path, maybe(rng, is_output and 0.9 or 0.1, rng:int(1, 3))), path end
  local deletion = { path = path, sha256 = maybe(rng, 0.2, hash(rng)) }
  if kind <= (is_output and 5 or 8) then
    deletion.replaced_by = PATHS[rng:int(1, rng:chance(0.9) and 2 or #PATHS)]
    deletion.replaced_by_sha256 = maybe(rng, 0.2, hash(rng))
  else
    deletion.takes_back = rng:chance(0.2)
  end
  return { type = "DeleteFile", payload = json(deletion) }, path
end

local function node_command(rng)
  local id = rng:pick(NODES)
  return rng:pick{
    { type = rng:pick{ "AddNode", "UpdateNode" }, id = id, role = "writer", state = "dead", core_count = rng:int(1, 2) },
    { type = "RemoveNode", node_id = id },
    { type = "UpdateNodeState", node_id = id, new_state = rng:pick{ "dead", "leaving" } },
    { type = "PromoteWriter", node_id = id, old_primary_id = rng:pick(NODES) },
    { type = "DemoteWriter", node_id = id },
    { type = "AssignCompactor", node_id = rng:pick{ id, "" } },
  }
end

-- Random commands seldom move a file while both orders of the manifest agree, or let a file name a second output.
local function open(c, leader)
  leader:propose{ type = "RegisterFile", path = "m/moved", database = "m" }
  leader:propose{ type = "RegisterFile", path = "m/stays", database = "m" }
  leader:propose{ type = "UpdateFile", path = "m/moved", database = "z" }
  for output = 1, 2 do
    leader:propose(registration(c, PATHS[output], 2))
    leader:propose{ type = "DeleteFile", payload = json{ path = "m/stays", replaced_by = PATHS[output] } }
  end
end

-- Isolates reader-1 after it has learned of a pending merge output.
local function begin_absence(c, leader, row)
  leader:propose(registration(c, "m/source-" .. row // 100))
  leader:propose(registration(c, "m/output-" .. row // 100, 1))
  c:sleep("200ms")
  c.net:isolate("reader-1")
end

-- Completes the merge, so that reader-1 learns of it from a snapshot. reader-2 restarts from a snapshot.
local function end_absence(c, leader, row)
  local naming = { path = "m/source-" .. row // 100, replaced_by = "m/output-" .. row // 100 }
  leader:propose{ type = "DeleteFile", payload = json(naming) }
  c:truncate_log()
  c:node("reader-2"):restart{}
  c.net:heal()
  c:sleep("3s")
end

return {
  name = "consensus-random-commands",
  about = "The leader receives hundreds of random, conflicting commands. Every node's manifest matches the model, also across snapshots.",
  params = { commands = 600 },
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local leader, path = c:node("writer-1"), nil
    open(c, leader)
    for row = 1, c.params.commands do
      local ops = {}
      for place = 1, c.rng:pick{ 0, 1, 1, 1, 1, 2, 3 } do ops[place], path = file_operation(c, path) end
      leader:propose(#ops == 0 and node_command(c.rng) or #ops == 1 and ops[1] or { type = "BatchFileOps", ops = ops })
      if row % 100 == 50 then begin_absence(c, leader, row) end
      if row % 100 == 70 then end_absence(c, leader, row) end
    end
    for _, file in ipairs(PATHS) do leader:propose{ type = "DeleteFile", path = file } end
    for _, file in ipairs(c:manifest()) do c:delete(file.path) end
    for _, id in ipairs(NODES) do leader:propose{ type = "RemoveNode", node_id = id } end
    c:settle("2m")
  end,
}
