-- An attacker captures one request of each type on its way to the leader. It replays them to that node after a graceful
-- restart, a crash and the loss of its volume, and to another node. Each request names the process that it is for.
local TYPES = { "FetchFile", "ForwardApply", "Heartbeat", "JoinRequest", "LeaveNotify" }
local ACCEPTANCES = { HeartbeatAck = true, JoinResponse = true, LeaderInfo = true }

return {
  name = "security-replay-after-restart",
  about = "An attacker replays requests of every type after restarts and a crash. All are refused.",
  phase = 4,
  params = {},
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local leader, other = c:node("writer-1"), c:node("writer-2")
    local attacker = c:attacker{ on_path = { leader, other } }
    local captured = {}
    for _, name in ipairs(TYPES) do
      c:go(function()
        local request = attacker:capture{ type = name, from = other, to = leader }
        captured[#captured + 1] = request
      end)
    end
    leader:flush()
    other:flush()
    c:settle("1m")
    other:restart{ down = "1s" }
    c:wait(function() return #captured == #TYPES end, "1m", "each type is captured")
    c:settle("1m")

    -- A leave notice that is accepted has no reply, so only the property `no-replay` judges it.
    local function replay_all(target)
      for _, request in ipairs(captured) do
        local reply = attacker:replay(request, { to = target })
        c:check(not reply or reply.status ~= "ok" and not ACCEPTANCES[reply.type],
          request.type .. " is accepted again")
      end
    end

    leader:restart{ down = "1s" }
    c:settle("1m")
    replay_all(leader)
    leader:kill()
    leader:start()
    c:settle("1m")
    replay_all(leader)
    replay_all("writer-3")
    c:check(c:rotate{ nodes = { leader.id }, volume = "lost" })
    replay_all(leader.id)
  end,
}
