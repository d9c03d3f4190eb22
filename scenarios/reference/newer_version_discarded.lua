-- A file is rewritten while a reader still pulls the first version over a slow link. Pulls in progress are
-- tracked by path alone, so the newer version is dropped as a duplicate. Nothing fetches it after the old pull
-- has failed or, worse, been published. `arc-26.09` checks again after five minutes, but compares only sizes, and
-- both versions have the same size.
return {
  name = "reference-newer-version-discarded",
  about = "Before Arc 27.01, a new version that is announced during a pull of the old one is dropped as a "
    .. "duplicate and never fetched.",
  params = { bytes = "4MiB" },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["phase3..arc-26.09"] = "converges", ["arc-27.01.."] = "publish-current" },
  source = "Fixed in 27.01: the new version waits as a successor, although the old one is "
    .. "published first (filereplication/puller.go, enqueueRequest).",

  run = function(c)
    local path = "db/cpu/2026/04/11/16/again.parquet"
    c.net:link("writer-1", "reader-1", { bandwidth = "10Mbit/s" })
    c:flush{ path = path, bytes = c.params.bytes }
    c:sleep("1s")
    c:flush{ path = path, bytes = c.params.bytes }
    c:sleep("1m")
  end,
}
