-- A member does not answer, stalls mid-body, sends five bytes a second, or closes the connection. A close costs
-- nothing; silence costs one fetch timeout, counted from the start of the fetch, which neither an ack nor an occasional
-- byte extends. Arc waits forever, with all its workers.
local hostile = require "_hostile"
return {
  name = "security-hostile-silences",
  about = "A hostile member stalls, sends very slowly, or closes the connection. Each stall costs one "
    .. "timeout, and no worker is blocked forever.",
  phase = 3,
  params = { files = 3, timeout_s = 5 },
  cluster = function(params)
    return { writers = 1, readers = 2, config = { replication_fetch_timeout_ms = params.timeout_s * 1000 } }
  end,
  closing = "short",
  expect = hostile.expect,
  breaks = { arc = "liveness", phase3 = "liveness" },

  run = function(c)
    for _, kind in ipairs{ "never-ack", "stall", "slow-drip" } do
      local saw = hostile.ask(c, kind)
      c:check(saw.took_s > c.params.timeout_s, kind .. ": the honest peer was asked before the timeout")
      -- An attempt that starts before any other peer has answered ends at this peer, and so may the next.
      c:check(saw.took_s < 2 * c.params.timeout_s + 2, kind .. ": it took " .. saw.took_s .. " s")
      c:check(saw.checksum_mismatch == 0, kind .. ": a stall was counted as a checksum mismatch")
    end
    for _, kind in ipairs{ "close-early", "reset" } do
      for _, after in ipairs{ 0, "1KiB..20KiB" } do
        local saw = hostile.ask(c, kind, { after_bytes = after })
        c:check(saw.took_s < 2, kind .. ": it took " .. saw.took_s .. " s to switch to another peer")
        c:check(saw.body_bytes <= saw.size_bytes + saw.asked * 20 * 1024, kind .. ": more bytes were counted than sent")
      end
      -- A peer that sends much of a file before each close may be asked to continue (behaviour.md 7.6).
      local saw = hostile.ask(c, kind, { after_bytes = "20KiB..90KiB" }, true)
      c:check(saw.took_s < c.params.timeout_s, kind .. ": it took " .. saw.took_s .. " s to resume")
      c:check(saw.body_bytes <= saw.size_bytes + saw.asked * 90 * 1024, kind .. ": more bytes were counted than sent")
    end
  end,
}
