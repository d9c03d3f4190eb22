-- A slow catch-up is under way when a merge is committed. The reader renames its staged copy, and announces no pull.
return {
  name = "staged-output-adopted-during-catch-up",
  about = "A staged copy that is renamed during catch-up counts as checked.",
  cluster = { writers = 1, readers = 1, release = "arc-27.01", files = { count = 400, bytes = 100 },
    config = { replication_catchup_queue_high_water = 0.000001 } },
  closing = "short",
  expect = { accept = { "arc-27.01" } },
  run = function(c)
    local reader = c:node("reader-1")
    reader:restart{}
    c:sleep("500ms") -- Catch-up takes 4 s, and the merge about 2 s.
    c:check(c:compact{ inputs = 3 } ~= nil, "the merge is not committed")
    c:check(not reader:ready(), "catch-up has ended before the commit")
  end,
}
