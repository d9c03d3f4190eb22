-- Like c:wait, but the story fails when the time is up. Under `accept` a wait that timed out is excused by what older
-- releases are known to break, and the story would end there unjudged.
return function(c, seconds, what, holds)
  local until_s = c:now() + seconds
  while not holds() and c:now() < until_s do c:sleep("100ms") end
  c:check(holds(), "not within " .. seconds .. " s: " .. what)
end
