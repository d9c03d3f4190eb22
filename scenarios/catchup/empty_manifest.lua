-- A reader joins a cluster that never had a file, and another joins after all files were deleted. Catch-up must still
-- start and complete on an empty manifest, so that the node is ready at once and accepts queries. Files that are
-- written afterwards are announced by the log.
return {
  name = "catchup-empty-manifest",
  about = "With an empty manifest catch-up ends at once, and the reader is ready.",
  phase = 3,
  params = {},
  cluster = { writers = 1, readers = 2, config = { query_gate_on_catchup = true } },

  run = function(c)
    local function fresh_is_ready(what)
      local fresh = c:add{ role = "reader" }
      c:wait(function() return fresh:up() end, "1m", "the reader is running")
      c:wait(function() return fresh:ready() end, "10s", "the new reader is ready with " .. what)
      c:check(fresh:status().completed_at ~= 0, "the reader is ready without catch-up, with " .. what)
      c:check(fresh:status().entries_walked == 0, "catch-up visited entries of an empty manifest, with " .. what)
      local answer = fresh:query{}
      c:check(answer.complete and not answer.gated, "a query is refused with " .. what)
      return fresh
    end
    local first = fresh_is_ready("no file ever")
    local paths = c:flush{ files = 10 }
    c:settle("1m")
    for _, path in ipairs(paths) do c:delete(path) end
    c:settle("1m")
    fresh_is_ready("all files deleted")
    c:flush{ files = 2 }
    c:settle("1m")
    c:check(#first:files() == 2, "it has " .. #first:files() .. " files of two")
  end,
}
