-- A holder is frozen while its disk opens a file for a peer and then removes it. It learns of the two in that order.
return {
  name = "removal-during-a-pause",
  about = "A node may offer a file that it has opened, until it learns of the file's removal.",
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    c.net:link("reader-1", "writer-1", { latency = "20ms" })
    local path = writer:flush{ bytes = 100 }[1]
    c:check(c:wait_event("file-registered", { node = writer }), "the file is not registered")
    writer:disk{ slow = "1s" }
    c:go(function() c:node("reader-1"):propose{ type = "DeleteFile", path = path } end)
    c:check(c:wait_event("file-removed", { node = writer }), "the file is not removed")
    c:sleep("1ms")
    writer:pause("2s")
    c:check(c:wait_event("serve-begin", { node = writer, timeout = "3s" }), "no request was under way")
    writer:disk{}
  end,
}
