-- Three of seven writers crash at once. The cluster keeps a quorum if all seven are voters, but not if only five are.
return {
  name = "seven-writers",
  about = "In Arc's releases all writers vote, also beyond five.",
  cluster = { writers = 7, readers = 1 },
  closing = "short",
  run = function(c)
    c:sleep("1m")
    for number = 1, 3 do c:node("writer-" .. number):kill() end
    c:sleep("20s")
    c:check(c:leader() ~= nil, "nobody leads")
    for number = 1, 3 do c:node("writer-" .. number):start() end
  end,
}
