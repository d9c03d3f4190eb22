-- The leader receives commands that this release never creates: paths that escape the data folder, malformed hashes,
-- entries without a creation time. Each is sent alone and inside a batch of valid ones, and is refused as a whole.
-- Values just within the limits are accepted. A node that replays the log arrives at the same manifest.
local BAD_PATHS = {
  "", ".", "..", "bare", "/db/a", "\\db/a", "db/", "db//a", "./db/a", "db/./a", "db/a/.",
  "../a", "db/../a", "db/..", "db/..\\etc", "db\\..\\x/a", "db/x\\../a", "db/x\\..", "..\\db/a",
  "s3://db/a", "file:/x", "mailto:x/a", "data:db/a", "c:/db/a", "c:\\db/a", "c:db/a", "db/a:b", "db/a:",
  "db/ok.parquet\0../../x", "db/ok.parquet\0", "\0db/a", "db/" .. ("n"):rep(4094),
}
local BAD_FIELDS = {
  { sha256 = "" }, { sha256 = ("a"):rep(63) }, { sha256 = ("a"):rep(65) }, { sha256 = ("A"):rep(64) },
  { sha256 = ("a"):rep(63) .. "g" }, { sha256 = "/" .. ("0"):rep(63) }, { sha256 = ("9"):rep(63) .. ":" },
  { size_bytes = -1 }, { size_bytes = -(1 << 32) }, { size_bytes = "10" },
  { created_at = "0001-01-01T00:00:00Z" }, { created_at = "yesterday" },
  { payload = '{"file":{"path":"db/undated","sha256":"' .. ("a"):rep(64) .. '"}}' }, { payload = "{" }, { payload = "" },
}
local BAD_OTHERS = {
  { type = 0 }, { type = 12 }, { type = 255 }, { type = "Barrier", token = "t" }, { type = "DeleteFile", path = "" },
  { type = "AddNode", id = "" }, { type = "UpdateNodeState", node_id = "nobody", new_state = "dead" },
  { type = "PromoteWriter", node_id = "nobody", old_primary_id = "writer-1" },
  { type = "DemoteWriter", node_id = "nobody" }, { type = "AssignCompactor", node_id = "nobody" },
  { type = "BatchFileOps", ops = { { type = "RemoveNode", node_id = "reader-1" } } },
  { type = "BatchFileOps", ops = { { type = "BatchFileOps", ops = {} } } },
}
local GOOD_FIELDS = {
  { path = ("d/"):rep(2047) .. "nn" }, { path = "db/..." }, { path = "db/a\\.\\b" }, { path = "..db/a.." },
  { size_bytes = 0 }, { size_bytes = 1 << 31 }, { size_bytes = (1 << 40) + 1 },
  { created_at = "0001-01-01T00:00:01Z" }, { created_at = "1970-01-01T00:00:00Z" },
}

local function file_command(type, fields)
  local command = { type = type, path = "db/cpu/made-up.parquet" }
  for key, value in pairs(fields) do command[key] = value end
  return command
end

local function bad_commands()
  local commands = { table.unpack(BAD_OTHERS) }
  for _, type in ipairs{ "RegisterFile", "UpdateFile" } do
    for _, path in ipairs(BAD_PATHS) do commands[#commands + 1] = file_command(type, { path = path }) end
    for _, fields in ipairs(BAD_FIELDS) do commands[#commands + 1] = file_command(type, fields) end
  end
  return commands
end

return {
  name = "consensus-refused-commands",
  about = "Commands with an invalid path, hash, size or time are refused, and so is any batch that "
    .. "contains one.",
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local leader = c:node("writer-1")
    local kept = c:flush{ files = 2 }
    c:settle("1m")
    c:node("reader-1"):clock{ skew = "30s" }
    for row, command in ipairs(bad_commands()) do
      local ops = { file_command("RegisterFile", {}), { type = "DeleteFile", path = kept[1] } }
      table.insert(ops, c.rng:int(1, 3), command)
      c:check(leader:propose(command).status ~= "ok", "bad command " .. row .. " was accepted")
      c:check(leader:propose{ type = "BatchFileOps", ops = ops }.status ~= "ok", "batch " .. row .. " was accepted")
    end
    c:check(#c:manifest() == #kept, "the manifest has changed")

    for row, fields in ipairs(GOOD_FIELDS) do
      local command = file_command("RegisterFile", fields)
      c:check(leader:propose(command).status == "ok", "good command " .. row .. " was refused")
      c:delete(command.path)
    end
    c:node("reader-1"):restart{ down = "1s" }
    c:settle("1m")
  end,
}
