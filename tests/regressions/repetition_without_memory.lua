-- A writer repeats the registration of a file that was deleted since, while the leader is short of memory.
return {
  name = "repetition-without-memory",
  about = "A leader that cannot decode a command does not commit it unchecked.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local command = {
      type = "RegisterFile",
      path = "db/cpu/2026/04/11/16/repeated.parquet",
      sha256 = string.rep("a", 64),
      size_bytes = 100,
      origin_node_id = writer.id,
      created_at = "2026-04-11T16:00:00Z",
    }
    writer:propose(command)
    c:check(#c:manifest() == 1, "the file is not registered")
    c:delete(command.path)
    leader:memory{ fail = 0.1 }
    for _ = 1, 50 do writer:propose(command) end
    leader:memory{}
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}
