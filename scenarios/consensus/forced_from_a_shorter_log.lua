-- The operator forces a new cluster from a survivor that had been cut off. Another survivor has applied more entries
-- and has them in a snapshot, so the new leader's log cannot undo them. That node must adopt the shorter manifest, keep
-- the files missing from it, and register them again. A deletion that the chosen log lacks is undone.
return {
  name = "consensus-forced-from-a-shorter-log",
  about = "A new cluster is forced from a node with a short log. A survivor with a longer log follows it, "
    .. "and registers the missing files again.",
  phase = 3,
  params = { restart = false },
  cluster = { writers = 3, readers = 2, release = "current" },
  expect = { lost = 1 }, -- the deletion

  run = function(c)
    local chosen, ahead = c:node("writer-2"), c:node("writer-3")
    local old = c:flush{ files = 5, bytes = "10KiB" }
    c:settle("1m")
    c.net:isolate(chosen)
    local newer = c:flush{ files = 5, bytes = "10KiB" }
    c:delete(old[1])
    c:wait(function() return #c:manifest() == 9 and ahead:holds_all() and not ahead:has(old[1]) end, "1m",
      "writer-3 is up to date")
    c:snapshot(ahead)
    for _, id in ipairs{ "writer-1", "reader-1", "reader-2" } do
      c:node(id):replace{ identity = "stable", volume = "lost", grace = 0 }
    end
    if c.params.restart then ahead:kill() end

    chosen:restart{ force_new_cluster = true }
    c:sleep("1s")
    c:check(#c:manifest() == 5, "the manifest is not that of the chosen log")
    c.net:heal()
    ahead:start()
    c:settle("3m")
    c:check(#c:manifest() == 10, "files that only writer-3 knew were not registered again")
    c:check(chosen:has(newer[1]) and ahead:has(old[1]), "the survivors have not exchanged their files")
  end,
}
