-- Arc numbers no requests. Its writer gives up on a registration, and the network delivers that after a newer one.
return {
  name = "late-forward-without-a-number",
  about = "The leader refuses a command without a number that comes on a connection which its sender has left.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", releases = { ["writer-2"] = "arc" } },
  closing = "short",
  expect = { judge = "current", at_most = { lost = "any", never_visible = "any" } },
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1] -- The connection to the leader is open from now on.
    c:settle()
    c.net:partition(writer, leader, { oneway = true })
    writer:flush{ path = path, bytes = 200 }
    c:sleep("7s")
    c.net:heal()
    writer:flush{ path = path, bytes = 300 }
    c:wait(function() return c:manifest()[1].size_bytes == 300 end, "5s", "the last version is registered")
    c:sleep("1m") -- TCP has retransmitted the abandoned command by then.
    c:check(c:manifest()[1].size_bytes == 300, "a late registration has replaced a newer one")
  end,
}
