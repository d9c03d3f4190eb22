-- A member that has every file falsely answers "not found", "not in the manifest", "wrong MAC" or "wrong offset", or
-- sends a text that resembles one of the error texts that older releases match on. Each lie costs one request. None
-- makes a reader give up while an honest peer has the file.
local hostile = require "_hostile"
return {
  name = "security-hostile-lies",
  about = "A hostile member falsely refuses fetches, with various error codes. The reader asks the next "
    .. "peer at once.",
  phase = 3,
  params = { files = 3 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = hostile.expect,

  run = function(c)
    local codes = {
      ["not-found-lie"] = "not_found", ["manifest-lie"] = "manifest", ["auth-lie"] = "auth",
      ["bad-offset-lie"] = "bad_offset", ["legacy-error-near-miss"] = "",
    }
    for kind, code in pairs(codes) do
      local saw = hostile.ask(c, kind)
      c:check(saw.ack.status == "error", kind .. ": the ack said " .. saw.ack.status)
      c:check(saw.ack.code == code, kind .. ": the code was '" .. saw.ack.code .. "'")
      c:check((saw.bad_offset_server > 0) == (code == "bad_offset"), kind .. ": the wrong counter was increased")
      c:check(saw.checksum_mismatch == 0, kind .. ": a refusal was counted as a checksum mismatch")
      c:check(saw.body_bytes == saw.size_bytes, kind .. ": data from the hostile peer was accepted")
      c:check(saw.took_s < 2, kind .. ": it took " .. saw.took_s .. " s to ask the next peer")
    end
  end,
}
