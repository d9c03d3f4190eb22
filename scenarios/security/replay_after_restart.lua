-- An attacker captures one request of each type on its way to the leader, and replays them after
-- the leader has restarted. The nonces must survive several restarts, and a later crash.
local TYPES = { "FetchFile", "ForwardApply", "Heartbeat", "JoinRequest", "LeaveNotify" }

return {
  name = "security-replay-after-restart",
  about = "An attacker replays requests of every type after a graceful restart. All are refused.",
  phase = 4,
  params = {},
  cluster = { writers = 2, readers = 1 },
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

    -- A leave notice has no reply, so only the property `no-replay` judges it.
    local function replay_all()
      for _, request in ipairs(captured) do
        local reply = attacker:replay(request)
        c:check(not reply or reply.status ~= "ok", request.type .. " is accepted again")
      end
    end

    for _ = 1, 2 do
      leader:restart{ down = "1s" }
      c:settle("1m")
      replay_all()
    end
    leader:kill()
    leader:start()
    c:settle("1m")
    replay_all()
  end,
}
