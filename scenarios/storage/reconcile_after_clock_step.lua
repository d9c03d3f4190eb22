-- A writer has just seen orphans of both kinds for the first time, and its wall clock jumps forward by a day. That must
-- not age them. They are deleted once the clock is corrected and the grace period has really passed.
local reconcile = require("_reconcile")

return {
  name = "storage-reconcile-after-clock-step",
  about = "The wall clock jumps forward by a day. Reconciliation still waits for the full grace period before it deletes an orphan.",
  cluster = reconcile.cluster,
  closing = "short",
  expect = { lost = 1 },

  run = function(c)
    local writer = c:node("writer-2")
    reconcile.orphans(c, writer)
    writer:clock{ jump = "1d" }
    local early = c:reconcile(writer, { act = true })
    c:check(early.young == 2 and early.deleted == 0, "the clock step has aged an orphan")
    writer:clock{}
    c:sleep("110s")
    c:check(c:reconcile(writer, { act = true }).deleted == 0, "an orphan was deleted before its grace period expired")
    c:sleep("30s")
    c:check(c:reconcile(writer, { act = true }).deleted == 2, "the orphans were not deleted")
  end,
}
