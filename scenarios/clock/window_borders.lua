-- A timestamp is valid within 300 s of the receiver's clock, measured in whole seconds at receipt. The writer's
-- clock is set just inside, exactly on and just outside each limit, and a file is written each time. Inside and
-- on the limit the fetch is served. One second beyond, it is refused with the authentication error code, and
-- the node is otherwise unaffected.
return {
  name = "clock-window-borders",
  about = "Nodes whose clocks are 299 or 300 s apart accept each other's requests; at 301 s they refuse them, "
    .. "in both directions.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    for _, skew_s in ipairs{ 299, 300, 301, -299, -300, -301 } do
      -- Start in the middle of a second, so that the request is sent and received in the same second.
      c:sleep(math.ceil(c:now()) + 0.3 - c:now())
      writer:clock{ skew = skew_s }
      local ack
      c:go(function() ack = a:capture{ type = "FetchFileAck", from = writer, to = reader } end)
      local path = writer:flush{ files = 1 }[1]
      c:wait(function() return ack ~= nil end, "10s", "a fetch is answered at a skew of " .. skew_s .. " s")
      c:sleep("100ms")
      if math.abs(skew_s) <= 300 then
        c:check(ack.fields.status == "ok", skew_s .. " s: refused: " .. ack.fields.error)
        c:check(reader:has(path), skew_s .. " s: the file did not come")
      else
        c:check(ack.fields.code == "auth", skew_s .. " s: answered " .. ack.fields.status)
        c:check(not reader:has(path), skew_s .. " s: the file arrived anyway")
      end
      writer:clock{ skew = 0 }
      c:settle("5m")
    end
  end,
}
