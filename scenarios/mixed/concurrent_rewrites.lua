-- Two followers of `current` rewrite one version at the same moment. An `arc` reader would apply both, and `current`
-- only the first. So the leader has to keep the other out of the log.
return {
  name = "mixed-concurrent-rewrites",
  about = "Two writers rewrite a file concurrently. The `current` leader keeps the stale rewrite out of the log, because an `arc` reader would apply it.",
  cluster = { writers = 3, readers = 1, releases = { ["reader-1"] = "arc" } },
  closing = "short",
  expect = { accept = { "arc" }, lost = 1 }, -- The stale rewrite is lost.

  run = function(c)
    local path = c:flush{ bytes = "1KiB" }[1]
    c:sleep("5s")
    c.net:link("writer-1", "all", { latency = "100ms" })
    for number, writer in ipairs{ c:node("writer-2"), c:node("writer-3") } do
      c:go(function() writer:rewrite(path, { bytes = 2000 + number }) end)
    end
    c:sleep("20s")
    for _, node in ipairs(c:nodes{}) do
      c:check(node:sha256(path) == c:manifest()[1].sha256, node.id .. " has another version than the manifest")
    end
  end,
}
