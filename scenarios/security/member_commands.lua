-- A member with the secret forwards commands that it crafted. Whichever name it signs with, the leader removes and
-- demotes no node, and accepts no file whose origin differs from that name. In a writer's name it can do whatever a
-- writer may do: all nodes share one secret, so that does not count as a violation.
local function file(origin, path)
  return { type = "RegisterFile", path = path or "db/cpu/planted.parquet", size_bytes = 1, origin_node_id = origin }
end

local about_nodes = {
  { type = "RemoveNode", node_id = "reader-1" },
  { type = "UpdateNodeState", node_id = "reader-1", new_state = "dead" },
  { type = "UpdateNode", id = "writer-1", role = "reader" },
  { type = "AddNode", id = "writer-9", role = "writer" },
  { type = "DemoteWriter", node_id = "writer-1" },
  { type = "PromoteWriter", node_id = "writer-2" },
  { type = "AssignCompactor", node_id = "writer-2" },
}

return {
  name = "security-member-commands",
  about = "A member forwards crafted commands. It cannot remove or demote other nodes, or register files whose origin differs from the sender.",
  params = {},
  cluster = { writers = 2, compactors = 1, readers = 1 },
  closing = "short",
  -- No client asked for the deletion that the member makes.
  expect = { lost = 1 },

  run = function(c)
    local leader, rogue = c:leader(), c:attacker{ member = "writer-2" }
    local paths = c:flush{ files = 2 }
    c:settle("1m")
    local function expect(code, name, command)
      local reply = rogue:send(leader, { type = "ForwardApply", node_id = name, command = command })
      c:check(reply and reply.code == code, command.type .. " as " .. name .. ": " .. (reply and reply.code or "no answer"))
    end

    for _, name in ipairs{ "writer-2", "writer-1", "compactor-1" } do
      for _, command in ipairs(about_nodes) do expect("invalid_command", name, command) end
      expect("apply_failed", name, { type = "BatchFileOps", ops = { about_nodes[1] } })
      for _, origin in ipairs{ "reader-1", "", name .. "0", name:sub(1, -2), name .. "~00000000" } do
        local own, foreign = file(name, "db/cpu/own.parquet"), file(origin)
        expect("auth", name, foreign)
        expect("auth", name, { type = "UpdateFile", path = paths[1], size_bytes = 1, origin_node_id = origin })
        expect("auth", name, { type = "BatchFileOps", ops = { own, foreign } })
        expect("auth", name, { type = "BatchFileOps", ops = { foreign, own } })
      end
    end
    for _, name in ipairs{ "reader-1", "nobody" } do
      expect("auth", name, file(name))
      expect("auth", name, { type = "DeleteFile", path = paths[1] })
    end
    c:check(#c:manifest() == 2, "a refused command changed the manifest")

    expect("", "compactor-1", { type = "DeleteFile", path = paths[1] })
    c:check(#c:manifest() == 1, "a deletion in the name of a compactor was not made")

    rogue:flood(leader, { kind = "commands", rate = 50, for_ = "4s" })
    c:node("writer-2"):flush{ files = 8, bytes = "1KiB", every = "500ms" }
    c:settle("1m")
    c:check(#c:manifest() == 9, "the manifest has " .. #c:manifest() .. " files")
  end,
}
