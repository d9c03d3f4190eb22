-- A node's record has a role that no release knows: a typing error in a deployment, or a member that wants more rights
-- than a reader has. Arc treats it as standalone, which may do everything, so such a node can delete files from the
-- manifest. It should have no more rights than a reader.
return {
  name = "reference-unknown-role",
  about = "In `arc`, a node with an unknown role may change the manifest, so a typo in its configuration "
    .. "grants write access.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "roles-hold" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = c:flush{ files = 2 }[1]
    c:settle("1m")
    local refused = reader:propose{ type = "DeleteFile", path = path }
    c:check(refused.code == "auth", "a reader deleted a file")

    local changed = writer:propose{ type = "UpdateNode", id = "reader-1", role = "gateway" }
    c:check(changed.status == "ok", "the record was refused: " .. changed.error)
    c:sleep("2s")
    local answer = reader:propose{ type = "DeleteFile", path = path }
    c:check(answer.code == "auth", "a gateway may change the manifest: " .. answer.status .. " " .. answer.code .. " " .. answer.error)
  end,
}
