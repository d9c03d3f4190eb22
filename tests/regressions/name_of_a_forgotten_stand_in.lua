-- A reader keeps the sources of a merged file until the manifest has forgotten the merge. A flush then takes the name
-- of one source, and the merged file arrives before that flush does.
return {
  name = "name-of-a-forgotten-stand-in",
  about = "Queries ignore an old copy under a reused name, even if its deletion is forgotten.",
  cluster = { writers = 1, readers = 2, limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    local sources = c:flush{ files = 2, bytes = 1000 }
    c:settle()
    reader:disk{ sync_error = 1 }
    local output = c:compact{ inputs = 2 }
    for _, path in ipairs(c:flush{ files = 8, bytes = 100 }) do c:delete(path) end
    reader:disk{ sync_error = false, free = 3000 }
    c:flush{ path = sources[1], bytes = 10000 }
    c:wait(function() return reader:has(output) end, "5m", "the merged file arrives")
    c:check(reader:query().duplicated == 0, "queries read rows twice")
  end,
}
