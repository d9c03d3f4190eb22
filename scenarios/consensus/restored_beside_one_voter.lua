-- A member whose volume was restored receives entries again only in a new term. The only voter has no peer to hand over
-- to, so it has to step down and be elected again, and must do so again after a second restore.
return {
  name = "consensus-restored-beside-one-voter",
  about = "A reader's volume is restored twice in a cluster with a single voter. The reader catches up each time.",
  cluster = { writers = 1, readers = 1, voters = 1 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    local early = reader:snapshot_volume()
    for _ = 1, 2 do
      c:flush{ files = 3, bytes = "1KiB" }
      c:settle("1m")
      reader:kill()
      reader:restore_volume(early)
      reader:start()
      c:wait(function() return reader:ready() and reader:holds_all() end, "20s", "the reader catches up")
    end
  end,
}
