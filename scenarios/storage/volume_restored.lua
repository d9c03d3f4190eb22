-- One node after the other gets the volume that it had some time ago, the leader too. Files that came since are gone,
-- deleted and rewritten ones are back, and the log is shorter than the leader remembers. Each is back within a minute,
-- so the leader has not forgotten it.
return {
  name = "storage-volume-restored",
  about = "A node whose volume is restored from an older snapshot gets the log and the newer files again, and drops "
    .. "the deleted ones.",
  phase = 3,
  params = { voters = 3, truncate = false },
  cluster = function(params) return { writers = 2, readers = 2, voters = params.voters } end,
  expect = { lost = 0 },
  breaks = { arc = "query-complete", ["arc-26.09"] = "intact-bytes" },
  source = "Fixed in 27.01: a copy whose recorded checksum differs is pulled again "
    .. "(stale_local.go, observeListed).",

  run = function(c)
    local paths = c:flush{ files = 6, bytes = "10KiB" }
    c:settle("1m")
    for _, n in ipairs(c:nodes()) do n:snapshot_volume("monday") end
    c:delete(paths[1])
    c:node("writer-1"):rewrite(paths[2])
    local newer = c:flush{ files = 4, bytes = "10KiB" }
    c:settle("1m")
    if c.params.truncate then c:truncate_log() end

    for _, n in ipairs(c.rng:shuffle(c:nodes())) do
      n:kill()
      n:restore_volume("monday")
      c:check(n:has(paths[1]) and not n:has(paths[2]) and not n:has(newer[1]), n.id .. " was not restored")
      c:sleep("0s..10s")
      n:start()
      c:wait(function() return n:ready() end, "30s", n.id .. " is ready again")
      c:settle("1m")
      c:check(n:holds_all() and not n:has(paths[1]), n.id .. " has not caught up")
    end
  end,
}
