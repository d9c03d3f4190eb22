-- An operator upgrades Arc as usual, pod by pod. From 26.09.2 on, joins and heartbeats are signed differently: the old
-- leader admits no new pod, so the rollout gets stuck, and the summary names the releases.
return {
  name = "rotation-to-arc-26-09-rolling",
  about = "A rolling upgrade from `arc` to `arc-26.09` gets stuck at its first pod, because the two releases "
    .. "compute MACs differently.",
  params = {},
  cluster = { writers = 1, readers = 2, release = "arc" },
  closing = "short",
  -- The upgraded reader answers queries without the new files.
  expect = { violates = "liveness", at_most = { never_visible = "any" } },

  run = function(c)
    c:flush{ files = 5 }
    c:settle("1m")
    c:rotate{ release = "arc-26.09", nodes = { c:node("reader-1") }, grace = "30s" }
    local reader = c:node("reader-1")
    local paths = c:flush{ files = 5 }
    c:wait(function() return reader:has(paths[1]) end, "5m", "the upgraded reader gets a new file")
  end,
}
