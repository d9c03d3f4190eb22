-- Like c:wait, but a timeout fails a check. With `accept`, a timed-out wait is excused as a known defect of older
-- releases, and the scenario would end there without running its remaining checks.
return function(c, seconds, what, holds)
  local until_s = c:now() + seconds
  while not holds() and c:now() < until_s do c:sleep("100ms") end
  c:check(holds(), "not within " .. seconds .. " s: " .. what)
end
