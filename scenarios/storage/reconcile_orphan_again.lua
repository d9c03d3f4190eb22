-- A path becomes an orphan more than once in one process. An entry gets a new version, which is lost too; a deleted
-- file is copied back a second time, with the same size. Later a missing file is recovered, and lost again. Each time
-- the grace period starts over: the age of the earlier orphan does not count.
local reconcile = require("_reconcile")

local function check_grace(c, writer, count)
  local early = c:reconcile(writer, { act = true })
  c:check(early.young == count and early.deleted == 0, "an orphan has the age of an earlier one")
  c:sleep("3m")
  c:check(c:reconcile(writer, { act = true }).deleted == count, "an orphan was kept after its grace period")
end

return {
  name = "storage-reconcile-orphan-again",
  about = "A path becomes an orphan more than once, with a new version or after it was repaired. Its grace period starts over each time.",
  cluster = reconcile.cluster,
  closing = "short",
  expect = { lost = 2 },

  run = function(c)
    local writer = c:node("writer-2")
    local lost, deleted = reconcile.ripe_orphans(c, writer)
    writer:flush{ path = lost }
    c:sleep("5s")
    reconcile.lose(c, lost)
    writer:remove(deleted)
    writer:put(deleted, "1KiB")
    check_grace(c, writer, 2)

    local path = writer:flush{}[1]
    c:settle("1m")
    writer:remove(path)
    c:check(c:reconcile(writer).orphan_manifest == 1, "the missing file was not detected")
    c:settle("1m")
    c:sleep("3m")
    c:check(c:reconcile(writer).orphan_manifest == 0, "the file has not come back")
    reconcile.lose(c, path)
    check_grace(c, writer, 1)
  end,
}
