-- A writer's registration is committed, but neither the answer nor the log reaches it. Retention deletes the file, the
-- log is truncated, and the writer then gets a snapshot in which the file is missing as if it had never been
-- registered. Proposing it again would bring deleted rows back to every query.
return {
  name = "storage-deleted-before-it-was-known",
  about = "A writer that missed the registration and the deletion of its file does not register it again.",
  params = { cut = "20s" },
  cluster = { writers = 2, readers = 3 },
  closing = "short",
  breaks = { arc = "no-resurrection", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local writer = c:node("writer-2")
    writer:flush{}
    c:settle("1m")
    local others = {}
    for _, node in ipairs(c:nodes()) do
      if node ~= writer then others[#others + 1] = node end
    end
    c.net:partition(others, writer, { oneway = true })
    local path = writer:flush{}[1]
    c:sleep("2s")
    local function is_listed()
      for _, entry in ipairs(c:manifest()) do
        if entry.path == path then return true end
      end
      return false
    end
    local was_committed = is_listed()
    c.net:isolate(writer, {})
    c:delete(path)
    c:flush{ files = 3, bytes = "1KiB" }
    c:sleep(c.params.cut)
    c:truncate_log()
    c:sleep("2s")
    c.net:heal()
    c:sleep("3m")
    c:check(was_committed, "the registration was not committed, so the run proves nothing")
    c:check(not is_listed(), "the file that retention deleted is registered again")
  end,
}
