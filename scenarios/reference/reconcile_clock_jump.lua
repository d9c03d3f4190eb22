-- writer-2 cannot reach the others, so its new files wait to be registered. Its wall clock jumps forward by two days,
-- as after a battery change, and reconciliation runs. By that clock a file stored a minute ago is past its grace period
-- and has no manifest entry, so Arc deletes the only copy. `current` measures ages with a monotonic clock, and skips
-- files that wait for registration.
return {
  name = "reference-reconcile-clock-jump",
  about = "In Arc, a clock jump makes new files look old, and reconciliation deletes their only copies. "
    .. "`current` measures age with a monotonic clock.",
  params = {},
  cluster = {
    writers = 2,
    readers = 1,
    config = {
      ["reconciliation.enabled"] = true,
      ["reconciliation.manifest_only_dry_run"] = false,
    },
  },
  closing = "short",
  limit = "1h",
  breaks = { ["arc..arc-26.09"] = "reconcile-conservative" },
  source = "Fixed in 27.01: reconciliation needs a leader, and keeps files that await "
    .. "registration (release notes #1210, and "
    .. "internal/reconciliation/pending_remote_1214_test.go).",

  run = function(c)
    local writer = c:node("writer-2")
    c:flush{ files = 3 }
    c:settle("1m")
    c.net:isolate(writer)
    writer:flush{ files = 2 }
    c:sleep("1m")
    writer:clock{ jump = "2d" }
    c:reconcile(writer, { act = true })
    writer:clock{ jump = "-2d" }
    c.net:heal()
    c:sleep("2m")
  end,
}
