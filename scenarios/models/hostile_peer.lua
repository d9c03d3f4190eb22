-- A hostile peer is a member of the cluster that answers fetches wrongly. `replisim list faults` has the kinds.
---@type replisim.Scenario
return {
  name = "model-hostile-peer",
  about = "A writer serves corrupt data to a new reader, which rejects it and gets every file from an honest peer.",
  cluster = { writers = 1, readers = 1 },
  closing = "short", -- skips the restarts of the final checks, which show Arc's unrelated defects

  run = function(c)
    -- Let an honest peer, reader-1, copy the files before the attack begins.
    local writer = c:node("writer-1")
    writer:flush{ files = 20 }
    c:settle("1m")

    -- The attack needs a node that fetches from the hostile peer, such as a new reader.
    writer:hostile{ kind = "corrupt-body" }
    local reader = c:add{ role = "reader" }
    c:sleep("1m")

    -- Check while the attack lasts, because every fault ends when `run` returns.
    -- Only a kind that sends wrong data or a wrong hash causes a `checksum_mismatch`.
    c:check(reader:stats().checksum_mismatch > 0, "the new reader never received corrupt data")
    c:check(reader:holds_all(), "the new reader is missing files, although an honest peer has them")
  end,
}
