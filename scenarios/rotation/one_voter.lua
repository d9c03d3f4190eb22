-- With voters = 1, one node votes and commits alone, so each registration is as fast as its disk, and the others hold
-- copies of the log. Here every pod is replaced in turn by one with a new name and an empty disk. The vote has to move
-- before its node stops, or the only voter is lost permanently, although others have the log.
--
-- A graceful stop moves the vote; a crash cannot. Until the voter is back nothing is registered, and if its disk is
-- lost, nothing ever will be. So in a cluster of several nodes, leave `voters` at five.
return {
  name = "one-voter",
  about = "A cluster with one voter is rotated onto empty disks. The vote moves at each graceful stop, so "
    .. "nothing is lost.",
  phase = 3,
  params = { writers = 2, readers = 2 },
  cluster = function(p) return { writers = p.writers, readers = p.readers, voters = 1 } end,

  run = function(c)
    c:flush{ files = 5, bytes = "64KiB" }
    c:settle("1m")
    c:rotate{ identity = "new", volume = "lost" }
    c:settle("1m")
    local before = #c:manifest()
    c:flush{ files = 5, bytes = "64KiB" }
    c:settle("1m")
    c:check(before == 5 and #c:manifest() == 10, "the manifest lost files, or registered no new ones")
  end,
}
