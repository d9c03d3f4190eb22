-- A sole voter leads again after a crash without an election, so the term alone would not refuse the command.
return {
  name = "sole-voter-gets-a-replayed-command",
  about = "A forwarded command is refused by any other process than the one it was signed for.",
  cluster = { writers = 2, readers = 0, voters = 1 },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local path = writer:flush()[1]
    c:settle("1m")
    local attacker = c:attacker{ on_path = { leader, writer } }
    c:at(c:now() + 0.1, function() writer:propose{ type = "DeleteFile", path = path } end)
    local request = attacker:capture{ type = "ForwardApply", from = writer, to = leader }
    c:sleep("2s")
    writer:flush{ path = path }
    c:settle("1m")

    leader:kill()
    leader:start()
    c:settle("1m")
    local reply = attacker:replay(request)
    c:check(reply and reply.code == "auth", "the new process does not refuse the command")
    writer:flush()
    c:settle("1m")
    c:check(writer:has(path), "the newer file is deleted")
  end,
}
