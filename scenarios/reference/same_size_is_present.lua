-- A bit of a file flips on a reader's disk while the node is down. Arc compares at most the size: the file counts as
-- present, the reader as ready, and queries read the damaged data.
return {
  name = "reference-same-size-is-present",
  about = "In Arc, a damaged file of the right size counts as present at the next start. `current` "
    .. "compares hashes.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["phase3.."] = "intact-bytes" },
  source = "Stays in 27.01: stale_local.go, observeListed, trusts a record while inode, size and "
    .. "modification time are unchanged.",

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = 3 }
    c:settle("1m")
    reader:stop{}
    reader:corrupt(paths[2], { kind = "flip" })
    c:sleep("1s") -- No real process is back before its leave notice has arrived.
    reader:start{}
    c:wait(function() return reader:ready() end, "2m", "the reader is ready")
    c:sleep("1m")
  end,
}
