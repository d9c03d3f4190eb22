-- A reader was left behind by an upgrade that changed the separator byte of signed fields. It keeps asking to join and
-- is always refused; the others work without it. The result has to name the node as cut off: "not ready" alone would
-- send operators looking for a network fault that does not exist.
return {
  name = "mixed-cut-off",
  about = "A `phase3` reader and `arc` nodes refuse each other's MACs. The others keep working, and the "
    .. "result names the node that is cut off.",
  params = { files = 5 },
  cluster = { writers = 1, readers = 2, release = "arc", releases = { ["reader-2"] = "phase3" } },
  closing = "short",
  -- The reader that is cut off answers queries without the files.
  expect = { accept = { "arc", "phase3" }, at_most = { never_visible = "any" } },

  run = function(c)
    local near, far = c:node("reader-1"), c:node("reader-2")
    c:flush{ files = c.params.files }
    c:settle("1m")
    c:check(near:holds_all(), "the reader of the writer's own release lacks files")
    c:check(not far:ready(), "a reader that was never admitted reports ready")
    c:check(#far:files() == 0, "a reader that was never admitted has files")
    -- (Half a minute on, phase 3 gives up waiting for a leader, walks its empty manifest and says that it
    -- is ready: see reference/ready_without_leader.lua.)
  end,
}
