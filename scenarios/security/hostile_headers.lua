-- A member's ack disagrees with the manifest: it has another hash, size or offset, from negative values up to 2^63 - 1
-- bytes. The reader detects each in the header. It must accept no byte of the body, allocate nothing based on the ack,
-- and count only the wrong hash as a checksum mismatch.
local hostile = require "_hostile"
return {
  name = "security-hostile-headers",
  about = "A hostile member's ack contradicts the manifest or the request. The reader ends the fetch before it accepts any data.",
  phase = 3,
  params = { files = 3 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = hostile.expect,
  breaks = { arc = "converges", phase3 = "converges" },

  run = function(c)
    for _, kind in ipairs{ "wrong-hash", "wrong-size", "negative-size", "huge-size", "wrong-offset" } do
      local saw = hostile.ask(c, kind)
      c:check(saw.ack.status == "ok", kind .. ": the ack said " .. saw.ack.status)
      c:check(saw.body_bytes == saw.size_bytes, kind .. ": data from the hostile peer was accepted")
      c:check((saw.checksum_mismatch > 0) == (kind == "wrong-hash"), kind .. ": the wrong counter was increased")
      c:check(saw.took_s < 5, kind .. ": it took " .. saw.took_s .. " s to find honest copies")
    end
  end,
}
