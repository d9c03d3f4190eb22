-- A client flushes an empty file under the name of an empty one that was merged. The two have the same hash, but the
-- second is a new file, so rows-stay is not violated.
return {
  name = "same-bytes-after-merge",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local path = c:flush{ files = 2, bytes = 0 }[1]
    c:settle("1m")
    c:compact{ inputs = 2 }
    c:settle("1m")
    c:flush{ path = path, bytes = 0 }
    c:settle("1m")
    c:check(#c:manifest() == 2, "the second flush is not registered")
  end,
}
