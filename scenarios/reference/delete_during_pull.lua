-- A file is deleted while a reader pulls it. Arc's puller is not notified of deletions: it publishes the file
-- afterwards, and nothing ever removes it.
return {
  name = "reference-delete-during-pull",
  about = "In Arc, a pull that finishes after the file was deleted still publishes it. `current` checks "
    .. "the manifest before it publishes.",
  params = { bytes = "8MiB" },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["phase2.."] = "publish-current" },
  source = "Stays in 27.01: filereplication/puller.go, processEntryOnce, removes the file only "
    .. "after it has published it.",

  run = function(c)
    c.net:link("writer-1", "reader-1", { bandwidth = "10Mbit/s" })
    local path = c:flush{ files = 1, bytes = c.params.bytes }[1]
    c:sleep("2s")
    c:delete(path)
    c:sleep("1m")
  end,
}
