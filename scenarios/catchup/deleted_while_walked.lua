-- A reader that lost its disk walks the manifest a page at a time while retention deletes files from it. The walk then
-- offers deleted files, whose pulls fail or do not fit into the queue. These failures must not keep the reader unready,
-- because no later pull can repair them.
return {
  name = "catchup-deleted-while-walked",
  about = "Files that are deleted during catch-up do not keep a reader from becoming ready.",
  phase = 3,
  params = { files = 300 },
  network = { bandwidth = "20Mbit/s" },
  cluster = { writers = 1, readers = 2, config = { replication_queue_size = 4, replication_pull_workers = 2 } },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = c.params.files, bytes = "16KiB" }
    c:settle("5m")
    reader:kill{}
    reader:replace{ identity = "stable", volume = "lost", grace = 0 }
    c:wait(function() return reader:up() and #reader:files() > 0 end, "2m", "the reader has pulled some files")
    c:check(not reader:ready(), "the reader is ready before catch-up has finished")
    for row = #paths, #paths // 3, -1 do c:delete(paths[row]) end
    c:wait(function() return reader:ready() end, "5m", "the reader is ready")
    c:settle("5m")
  end,
}
