-- A member registers one file with a negative size and one with a malformed hash. Arc
-- validates only the path and the time: such an entry stays in the manifest, and every puller
-- refuses it or can never verify it.
return {
  name = "reference-negative-size",
  about = "Arc's manifest accepts negative sizes and invalid hashes, so it can hold entries that no "
    .. "node can fetch.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["phase2.."] = "manifest-clean" },
  source = "Stays in 27.01: raft/fsm.go, applyRegisterFileStruct, checks only the path and the "
    .. "time.",

  run = function(c)
    local writer = c:node("writer-1")
    writer:propose{ type = "RegisterFile", path = "db/cpu/negative.parquet", sha256 = string.rep("a", 64),
                    size_bytes = -1, created_at = 1775923200, origin_node_id = "writer-1" }
    writer:propose{ type = "RegisterFile", path = "db/cpu/no-hash.parquet", sha256 = "not a hash",
                    size_bytes = 10, created_at = 1775923200, origin_node_id = "writer-1" }
    c:sleep("30s")
  end,
}
