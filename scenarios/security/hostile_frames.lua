-- Instead of an ack, a member sends noise, a length beyond the limit, a length of zero, a frame of another type, or
-- malformed JSON. The reader closes the connection and asks the next peer. It neither waits for a frame that will never
-- be complete, nor allocates memory for one.
local hostile = require "_hostile"
return {
  name = "security-hostile-frames",
  about = "A hostile member responds with an invalid frame or ack. The reader ends the fetch at once and "
    .. "asks the next peer.",
  phase = 3,
  params = { files = 3 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = hostile.expect,

  run = function(c)
    for _, kind in ipairs{ "garbage-frame", "huge-frame", "zero-frame", "wrong-type", "malformed-json" } do
      local saw = hostile.ask(c, kind)
      c:check(not saw.ack or saw.ack.status == nil, kind .. ": a valid ack arrived")
      c:check(saw.body_bytes == saw.size_bytes, kind .. ": data from the hostile peer was accepted")
      c:check(saw.checksum_mismatch + saw.bad_offset_server == 0, kind .. ": the wrong counter was increased")
      c:check(saw.took_s < 2, kind .. ": it took " .. saw.took_s .. " s to ask the next peer")
    end
  end,
}
