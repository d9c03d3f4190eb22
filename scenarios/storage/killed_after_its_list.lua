-- A writer is cut off, rewrites a registered file, and is stopped. The stop outlasts the grace period, so it is killed.
-- That makes no difference: the next process keeps the new version, is ready with it, and registers it.
return {
  name = "killed-after-its-list",
  about = "An isolated writer is killed at the end of its grace period with an unregistered rewrite. It "
    .. "registers the rewrite after its restart.",
  params = { grace = "2500ms" },
  cluster = { writers = 2, readers = 3, voters = 5 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ bytes = "10KiB" }[1]
    c:settle("1m")
    c.net:isolate(writer)
    writer:rewrite(path, { bytes = "20KiB" })
    local new = writer:sha256(path)
    c:sleep("100ms")
    writer:stop{ grace = c.params.grace }
    c.net:heal()
    writer:start()
    c:settle("2m")
    c:check(c:node("reader-1"):sha256(path) == new, "the new version is lost")
  end,
}
