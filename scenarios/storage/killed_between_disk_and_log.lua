-- A writer stores a file, and its process is killed before any other node has learned of it. The same happens to the
-- next process, this time by a power loss while it is cut off from the leader. Each of these files is complete and
-- synced, and no other node has its rows.
return {
  name = "storage-killed-between-disk-and-log",
  about = "A writer is killed between storing and registering files. They are registered after its restart, "
    .. "and reconciliation removes none of them.",
  params = { lives = 4 },
  cluster = {
    writers = 2,
    readers = 2,
    config = {
      ["reconciliation.enabled"] = true,
      ["reconciliation.manifest_only_dry_run"] = false,
      ["reconciliation.grace_window_seconds"] = 3600,
    },
  },
  closing = "short",
  limit = "6h",
  breaks = { arc = "scenario-check", phase3 = "scenario-check", phase2 = "scenario-check" },

  run = function(c)
    local writer, paths = c:node("writer-2"), {}
    for life = 1, c.params.lives do
      if life % 2 == 0 then c.net:isolate(writer) end
      paths[#paths + 1] = writer:flush{ bytes = "48KiB" }[1]
      writer:kill{ host = life % 2 == 0 }
      c.net:heal()
      writer:start()
      c:sleep("10s")
    end
    c:settle("2m")
    c:sleep("65m")
    c:reconcile(writer, { act = true })
    c:check(#c:manifest() == #paths, #c:manifest() .. " of " .. #paths .. " files are in the manifest")
    for _, path in ipairs(paths) do c:check(c:node("reader-1"):has(path), path .. " did not arrive") end
  end,
}
