-- Three of seven writers crash at once. Where all of them vote the others go on; five votes are not enough.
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
