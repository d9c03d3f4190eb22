-- A writer loses power seconds after it wrote and registered files that no peer could fetch yet. A release that
-- syncs before it registers finds them on its disk again. Arc before 27.01 syncs nothing, so the manifest keeps
-- listing files that no longer exist anywhere.
return {
  name = "storage-unsynced-file-lost",
  about = "In Arc, a power loss soon after a flush loses registered files; `current` syncs a file "
    .. "before it registers it.",
  params = { files = 3 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { ["phase2..arc"] = "crash-durable", ["arc-26.09"] = "scenario-check" },
  source = "Fixed in 27.01: every file and its folder are synced (internal/storage/local_durable.go, syncDir).",

  run = function(c)
    local writer = c:node("writer-1")
    c.net:refuse(writer)
    local paths = writer:flush{ files = c.params.files }
    c:sleep("5s")
    c:check(#c:manifest() == c.params.files, "not every file is registered")
    writer:kill{ host = true }
    c:sleep("1s")
    c.net:heal()
    writer:start{}
    c:wait(function() return writer:up() end, "1m", "the writer is running")
    c:sleep("2m")
    for _, path in ipairs(paths) do
      c:check(writer:has(path), path .. " is gone from its origin")
    end
  end,
}
