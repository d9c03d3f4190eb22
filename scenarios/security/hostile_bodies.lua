-- A hostile member sends a plausible ack, and then a body that is corrupted, entirely forged, too short or too long. A
-- reader that asks it first must detect that by the manifest's hash alone, publish none of it, and get the files from
-- an honest peer within seconds. Afterwards the member stops lying.
local hostile = require "_hostile"
return {
  name = "security-hostile-bodies",
  about = "A hostile member sends corrupt, forged, short and long bodies. The reader publishes no wrong "
    .. "data and gets every file within seconds.",
  phase = 3,
  params = { files = 3 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = hostile.expect,
  breaks = { arc = "converges", phase3 = "converges" },

  run = function(c)
    for _, kind in ipairs{ "corrupt-body", "self-consistent-forgery" } do
      local saw = hostile.ask(c, kind)
      c:check(saw.ack.status == "ok", kind .. ": the ack was an error, so the body was not tested")
      c:check(saw.checksum_mismatch >= 1, kind .. ": no checksum mismatch was counted")
      c:check(saw.took_s < 5, kind .. ": it took " .. saw.took_s .. " s to find honest copies")
    end
    local saw = hostile.ask(c, "short-body", { after_bytes = "1KiB..90KiB" })
    c:check(saw.ack.status == "ok" and saw.checksum_mismatch == 0, "short-body: the ack failed, or a checksum mismatch was counted")
    c:check(saw.body_bytes <= saw.size_bytes + saw.asked * 90 * 1024, "short-body: more bytes were counted than sent")
    c:check(saw.took_s < 5, "short-body: it took " .. saw.took_s .. " s to find honest copies")
    saw = hostile.ask(c, "long-body")
    c:check(saw.ack.status == "ok" and saw.checksum_mismatch == 0, "long-body: the ack failed, or a checksum mismatch was counted")
    c:check(saw.body_bytes == saw.size_bytes, "long-body: bytes beyond the end were accepted")
  end,
}
