-- A hostile member answers fetches in every wrong way, one after another, while an honest peer has the same files. Each
-- new reader must get every file, whatever answer it got first; nothing may stay open or staged at the end.

-- Such a request is repeated whatever the peer is like (wire.md 8.13).
local function names_no_process(nonce) return nonce:sub(33, 48) == "0010000000000000" end

return {
  name = "security-hostile-every-kind",
  about = "A hostile member sends every kind of invalid response in turn. Each new reader still "
    .. "gets every file.",
  phase = 3,
  params = { files = 2 },
  cluster = { writers = 1, readers = 2, config = { replication_fetch_timeout_ms = 5000 } },
  closing = "short",
  limit = "3h",

  run = function(c)
    local kinds = { "corrupt-body", "self-consistent-forgery", "short-body", "long-body", "wrong-hash", "wrong-size",
      "negative-size", "huge-size", "wrong-offset", "stall", "slow-drip", "garbage-frame", "huge-frame", "zero-frame",
      "wrong-type", "malformed-json", "not-found-lie", "manifest-lie", "auth-lie", "bad-offset-lie",
      "close-early", "reset", "never-ack" }
    -- This kind draws one of several texts.
    for _ = 1, 3 do kinds[#kinds + 1] = "legacy-error-near-miss" end
    local writer = c:node("writer-1")
    for _, kind in ipairs(kinds) do
      writer:hostile(nil)
      c:flush{ files = c.params.files, bytes = "1KiB..400KiB" }
      c:settle("2m")
      writer:hostile{ kind = kind, after_bytes = c.rng:chance(0.5) and "1B..1KiB" or nil }
      -- Try another new reader if this one asked an honest holder first and got every file there.
      for try = 1, 5 do
        local asked = 0
        local fresh = c:add{ role = "reader" }
        for _, peer in ipairs(c:nodes{ up = true }) do
          local a = c:attacker{ on_path = { fresh, peer } }
          c:go(function()
            while true do
              local request = a:capture{ type = "FetchFile", from = fresh, to = peer }
              if not names_no_process(request.fields.nonce) then asked = asked + 1 end
            end
          end)
        end
        c:wait(function() return fresh:holds_all() and fresh:ready() end, "5m", kind .. ": the new reader is ready with all files")
        fresh:stop{}
        -- Bytes after a body are never read, so that lie causes no second request.
        if kind == "long-body" or asked > #c:manifest() then break end
        c:check(try < 5, kind .. ": the hostile peer was believed, or never asked")
      end
    end
  end,
}
