-- An attacker without the secret withholds a forwarded deletion, which its sender repeats. A new file then gets the
-- path, and the attacker delivers the deletion. The sender may have restarted meanwhile, with or without its volume.
local function attack(c, path, restart, fields)
  local writer = c:node("writer-2")
  writer:flush{ path = path, bytes = 100 }
  c:settle()
  local attacker, held = c:attacker{ on_path = { writer, "writer-1" } }, nil
  c:go(function() held = attacker:capture{ type = "ForwardApply", from = writer } end)
  attacker:drop{ type = "ForwardApply", from = writer, for_ = "1s" }
  c:sleep("1ms")
  c:check(writer:propose{ type = "DeleteFile", path = path }.status ~= "ok", "the deletion was not withheld")
  c:check(writer:propose{ type = "DeleteFile", path = path }.status == "ok", "the repetition fails")
  c:sleep("2s")
  writer = restart(writer) or writer
  c:wait(function() return writer:up() and writer:ready() end, "1m", "the writer is ready")
  writer:flush{ path = path, bytes = 200 }
  c:settle()
  local reply = attacker:replay(held, { fields = fields })
  c:check(reply and reply.error == "overtaken by a later request", "the deletion is not refused as overtaken")
  attacker:stop()
  c:sleep("2s")
  c:check(writer:has(path), "the new file is gone")
end

return {
  name = "withheld-deletion",
  about = "A withheld deletion is refused once a later command of its sender has arrived.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  closing = "short",
  expect = { at_most = { attacks = 0 } },
  run = function(c)
    attack(c, "db/cpu/a.parquet", function() end)
    local function restart(writer)
      writer:kill()
      writer:clock{ skew = "-1m" }
      writer:start()
    end
    -- The forged session is higher than any real one, and has the tag of the first process (wire.md 8.3, 8.14).
    local heartbeat = c:attacker{ on_path = "all" }:capture{ type = "Heartbeat", from = "writer-2" }
    local session = tonumber(heartbeat.fields.auth_nonce:sub(17, 32), 16)
    attack(c, "db/cpu/forged.parquet", restart, { session = session + 0xffffff })
    attack(c, "db/cpu/b.parquet", restart)
    attack(c, "db/cpu/c.parquet", function(writer)
      return writer:replace{ identity = "stable", volume = "lost" }
    end)
  end,
}
