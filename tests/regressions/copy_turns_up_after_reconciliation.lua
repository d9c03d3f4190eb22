-- Every copy of a file is lost, and a reconciliation deletes its entry. A reader without catch-up then gets an old
-- volume, and is ready while it applies that deletion.
return {
  name = "copy-turns-up-after-reconciliation",
  about = "A file whose entry was rightly deleted as lost is not demanded of a restored volume.",
  cluster = {
    writers = 2,
    readers = 1,
    config = {
      replication_catchup_enabled = false,
      ["reconciliation.enabled"] = true,
      ["reconciliation.manifest_only_dry_run"] = false,
      ["reconciliation.grace_window_seconds"] = 2,
      ["reconciliation.clock_skew_allowance_seconds"] = 1,
    },
  },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    reader:snapshot_volume("old")
    for _, node in ipairs(c:nodes()) do node:remove(path) end
    c:reconcile(writer, { act = true })
    c:sleep("10s")
    c:reconcile(writer, { act = true })
    c:check(#c:manifest() == 0, "the entry is not deleted")
    reader:kill()
    reader:restore_volume("old")
    reader:start()
    c:wait(function() return not reader:has(path) end, "1m", "the reader removes its copy")
  end,
}
