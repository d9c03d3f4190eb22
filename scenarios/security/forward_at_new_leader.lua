-- As in forward_replayed.lua, but the leader changes in between, and the new leader has never seen the nonce. A command
-- that names its recipient is refused there. One that does not is accepted again, and a file that retention deleted is
-- registered again, although no node has it.
return {
  name = "security-forward-at-new-leader",
  about = "An attacker replays a forwarded command to the next leader. It is refused, so a deleted file is not registered again.",
  phase = 4,
  params = {},
  cluster = { writers = 2, readers = 3 },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local leader, other = c:node("writer-1"), c:node("writer-2")
    local heir = c:nodes{ votes = true }[1]
    if heir == leader then heir = other end -- only the writers vote
    local a = c:attacker{ on_path = { leader, other } }
    local cap
    c:go(function() cap = a:capture{ type = "ForwardApply", from = other, to = leader } end)
    local path = other:flush{ files = 1 }[1]
    c:settle("1m")
    c:check(cap ~= nil, "no command was forwarded")
    if not cap then return end
    c:delete(path)
    c:transfer_leader(heir)
    local reply = a:replay(cap, { to = heir })
    c:check(reply and reply.status ~= "ok", "the next leader applied the command again")
    c:sleep("5s")
    for _, entry in ipairs(c:manifest()) do c:check(entry.path ~= path, "the deleted file is registered again") end
  end,
}
