-- A member with the secret signs fetches that it crafted, in any name. It gets registered files from valid offsets, and
-- nothing else: no file that is only on the disk, and no file by another spelling of its path.
local SIZE = 1000

return {
  name = "security-member-fetches",
  about = "Correctly signed fetches are refused if the file is unregistered, the path is malformed, or the offset is out of range.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local server, rogue = c:node("reader-1"), c:attacker{ member = "reader-2" }
    local path, unregistered = c:flush{ bytes = SIZE }[1], "db/cpu/unregistered.parquet"
    c:settle("1m")
    server:put(unregistered, SIZE)

    for _, name in ipairs{ "reader-2", "writer-1", "nobody" } do
      local function expect(code, body_bytes, asked, offset)
        local reply = rogue:send(server, { type = "FetchFile", node_id = name, path = asked, byte_offset = offset })
        c:check(reply and reply.code == code and reply.body_bytes == body_bytes,
          ("%q from %d as %s: %s"):format(asked, offset or 0, name, reply and reply.code or "no answer"))
      end
      for _, offset in ipairs{ 0, 1, SIZE - 1 } do expect("", SIZE - offset, path, offset) end
      for _, offset in ipairs{ -1, SIZE, SIZE + 1, 1 << 32, math.mininteger, math.maxinteger } do
        expect("bad_offset", 0, path, offset)
      end
      expect("manifest", 0, unregistered)
      for _, spelling in ipairs{ "", "/" .. path, "./" .. path, "../" .. path, "db/../" .. path, path .. "/" } do
        expect("invalid_path", 0, spelling)
      end
      expect("auth", 0, path .. "\0/../../x") -- a signed field must not contain a NUL
    end

    local early = c:attacker{ member = c:add() }:send(server, { type = "FetchFile", path = path })
    c:check(early and early.body_bytes == SIZE, "the secret of a pod that has yet to start is refused")

    rogue:flood(server, { kind = "fetches", rate = 50, for_ = "4s" })
    c:flush{ files = 8, bytes = "1B..100KiB", every = "500ms" }
    server:remove(unregistered)
    c:settle("1m")
  end,
}
