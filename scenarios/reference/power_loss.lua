-- The writer's host is gone for good, and then the rack of the readers loses power. The older releases
-- never sync what they pulled, so the files that every reader had published are on no disk any more.
return {
  name = "reference-power-loss",
  about = "Before 27.01, Arc does not sync downloaded files, so a power loss on all readers destroys the "
    .. "last copies.",
  params = { files = 3 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { ["phase2..arc-26.09"] = "scenario-check" },
  source = "Fixed in 27.01: every file and its folder are synced (internal/storage/local_durable.go, syncDir).",

  run = function(c)
    local readers = c:readers()
    for _, reader in ipairs(readers) do reader:disk{ lose_unsynced = true } end
    local paths = c:flush{ files = c.params.files, bytes = "1MiB" }
    c:settle("1m")
    c:node("writer-1"):kill{ host = true }
    c:sleep("5s")
    for _, reader in ipairs(readers) do reader:kill{ host = true } end
    c:sleep("5s")
    for _, reader in ipairs(readers) do reader:start{} end
    c:sleep("1m")
    for _, path in ipairs(paths) do
      c:check(readers[1]:has(path), path .. " was on every reader and is gone")
    end
  end,
}
