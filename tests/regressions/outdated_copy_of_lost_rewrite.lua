-- The only copy of a rewrite is destroyed, and reconciliation deletes its entry. Readers then remove the version from
-- before the rewrite. That version is not a copy of the committed one, so last-copy is not violated.
return {
  name = "outdated-copy-of-lost-rewrite",
  cluster = { writers = 1, readers = 2, config = { ["reconciliation.enabled"] = true,
    ["reconciliation.grace_window_seconds"] = 60,
    ["reconciliation.manifest_only_dry_run"] = false } },
  closing = "short",
  expect = { lost = 2 },

  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ files = 1, bytes = "1KiB" }[1]
    c:settle("1m")
    for _, reader in ipairs(c:readers()) do c.net:link(writer, reader, { bandwidth = "1Mbit/s" }) end
    writer:rewrite(path, { bytes = "5MB" })
    c:sleep("1s")
    writer:kill()
    writer:remove(path)
    writer:start()
    c:sleep("10m")
    c:reconcile(writer, { act = true })
    c:sleep("10m")
    c:reconcile(writer, { act = true })
    c:sleep("10s")
    c:check(#c:manifest() == 0, "the entry has stayed")
  end,
}
