-- A writer has just seen orphans of both kinds for the first time, and its wall clock jumps forward by a day. That must
-- not age them. They are deleted once the clock is corrected and the grace period has really passed.
local reconcile = require("_reconcile")

return {
  name = "storage-reconcile-after-clock-step",
  about = "A step of the wall clock does not end the grace of an orphan.",
  cluster = reconcile.cluster,
  closing = "short",

  run = function(c)
    local writer = c:node("writer-2")
    reconcile.orphans(c, writer)
    writer:clock{ jump = "1d" }
    local early = c:reconcile(writer, { act = true })
    c:check(early.young == 2 and early.deleted == 0, "the step has aged an orphan")
    writer:clock{}
    c:sleep("110s")
    c:check(c:reconcile(writer, { act = true }).deleted == 0, "an orphan went before its grace was over")
    c:sleep("30s")
    c:check(c:reconcile(writer, { act = true }).deleted == 2, "the orphans stayed")
  end,
}
