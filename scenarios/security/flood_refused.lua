-- An unauthenticated peer and a member send every kind of request that is refused, before or after the MAC check, to
-- the leader and to a follower that has lost files and has read errors for a while. The senders close, reset, repeat or
-- wait. No refusal may leak a connection, slot, buffer or table entry.
return {
  name = "security-flood-refused",
  about = "Nodes are flooded with every kind of request that they refuse. No refusal leaks a connection, buffer or table entry.",
  params = { rate = 60, length = "5s" },
  cluster = { writers = 2, readers = 1 },
  closing = "short",

  run = function(c)
    local leader, follower = c:leader(), c:node("reader-1")
    local paths = c:flush{ files = 2, bytes = "10KiB" }
    c:settle("1m")
    local stranger, member = c:attacker{}, c:attacker{ member = "writer-2" }
    for _, node in ipairs{ leader, follower } do
      stranger:flood(node, { kind = "refused", rate = c.params.rate // 4, for_ = c.params.length })
      member:flood(node, { kind = "refused", rate = c.params.rate, for_ = c.params.length })
    end
    c:flush{ files = 4, bytes = "10KiB", every = "500ms" }
    c:sleep(c.params.length)

    for _, path in ipairs(paths) do follower:remove(path) end
    follower:disk{ stat_error = 0.3, read_error = 0.3 }
    member:flood(follower, { kind = "fetches", rate = c.params.rate, for_ = "3s" })
    c:sleep("3s")
    c:flush{ files = 12, bytes = "1KiB", every = "50ms" } -- A pull first checks whether its file exists.
    follower:disk{}
    c:flush{ files = 2 }
    c:settle("2m")
  end,
}
