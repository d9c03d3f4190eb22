-- Acks carry no MAC in this protocol, so an attacker can change them freely. That may cost time, but never integrity:
-- every published file has the manifest's hash, and all files arrive once the attacker is gone.
return {
  name = "security-tamper-ack",
  about = "An attacker changes acks, which have no MAC. That causes retries, but no wrong data "
    .. "becomes visible.",
  phase = 3,
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local changes = {
      { size_bytes = 7 }, { size_bytes = -1 }, { sha256 = string.rep("0", 64) }, { byte_offset = 3 },
      { status = "error", code = "not_found", error = "file not found on local backend" },
      { status = "error", code = "", error = "file not in manifest" }, { status = "OK" },
    }
    for _, change in ipairs(changes) do
      a:tamper{ type = "FetchFileAck", fields = change }
      local path = c:flush{ files = 1, bytes = "1KiB..100KiB" }[1]
      c:sleep("500ms")
      c:check(not reader:has(path), "a tampered ack had no effect")
      a:stop()
    end
    c:settle("10m")
  end,
}
