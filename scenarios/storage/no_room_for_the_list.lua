-- A writer is cut off from its leader and its disk is full when it is asked to stop. It can neither
-- register its last flush nor write anything more. The next process has to register the file.
return {
  name = "storage-no-room-for-the-list",
  about = "A writer stops with an unregistered file, no leader and a full disk. It registers the file "
    .. "after its restart.",
  cluster = { writers = 2, readers = 3 },
  closing = "short",
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local writer = c:node("writer-2")
    c:transfer_leader(c:node("writer-1"))
    c.net:partition(writer, "all", { for_ = "20s" })
    c:sleep("3s")
    local path = writer:flush{ bytes = "10KiB" }[1]
    writer:disk{ full = true }
    c:check(#writer:flush{ bytes = "10KiB" } == 0, "the disk is not full")
    writer:stop{}
    writer:disk{}
    writer:start{}
    c:settle("2m")
    c:check(c:node("reader-1"):has(path), "the file was not replicated")
  end,
}
