-- A fifth of the fetches stall on a fast link. Fewer concurrent fetches would not help.
return {
  name = "occasional-stalls",
  about = "Stalled fetches do not lower the limit of a peer that delivers other files.",
  cluster = { writers = 1, readers = 1, config = { replication_pull_workers = 16 } },
  closing = "short",
  run = function(c)
    local writer, late = c:node("writer-1"), 0
    writer:hostile{ kind = "stall", p = 0.2 }
    for _ = 1, 400 do
      local path = writer:flush{ bytes = "8KiB" }[1]
      c:sleep("2s")
      if not c:node("reader-1"):has(path) then late = late + 1 end
    end
    c:check(late < 110, late .. " of 400 files were late")
  end,
}
