-- The nodes of a large cluster are all in its first configuration, and start one after another. The first node is the
-- sole voter meanwhile. Each removal and new admission would add three entries that list all members.
return {
  name = "founders-are-removed",
  about = "A sole voter does not remove the members that have yet to start.",
  cluster = { writers = 1, readers = 32 },
  closing = "short",
  run = function(c)
    c:flush()
    c:settle("1m")
    local index = c:manifest()[1].lsn
    c:check(index < 3 * #c:nodes(), "the log has " .. index .. " entries")
  end,
}
