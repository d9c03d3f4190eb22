-- Helpers that test one kind of hostile answer. writer-1, the origin, lies; reader-1 has honest copies of its files;
-- reader-2, which was down while they were written, starts and requests them.
local M = {}

-- The rule in `listen` only observes.
M.expect = { may_have_no_effect = { "a:drop" } }

local function sum_of(c, paths)
  local wanted, bytes = {}, 0
  for _, path in ipairs(paths) do wanted[path] = true end
  for _, entry in ipairs(c:manifest()) do
    if wanted[entry.path] then bytes = bytes + entry.size_bytes end
  end
  return bytes
end

-- Counts the requests of reader-2 to writer-1, and keeps the first answer that is a well-formed ack.
local function listen(c, saw)
  local liar, reader = c:node("writer-1"), c:node("reader-2")
  local a = c:attacker{ on_path = { liar, reader } }
  -- This rule drops nothing. A loop of a:capture would miss the second of two simultaneous requests.
  a:drop{ type = "FetchFile", from = reader, to = liar, match = function()
    saw.asked = saw.asked + (saw.is_over and 0 or 1)
    return false
  end }
  c:go(function()
    while not saw.is_over do
      local ack = a:capture{ type = "FetchFileAck", from = liar, to = reader }
      saw.ack = saw.ack or ack.fields
    end
  end)
end

local function round(c, kind, options, may_retry)
  local liar, honest, reader = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
  liar:hostile(nil)
  reader:stop{}
  local paths = liar:flush{ files = c.params.files, bytes = "100KiB..300KiB" }
  c:wait(function() return honest:has(paths[#paths]) and honest:holds_all() end, "1m", "the honest reader has the files")
  local how, before = { kind = kind }, reader:stats()
  for key, value in pairs(options or {}) do how[key] = value end
  liar:hostile(how)
  local saw = { asked = 0, began_s = c:now() }
  listen(c, saw)
  reader:start{}
  c:wait(function() return reader:up() and reader:has(paths[#paths]) and reader:holds_all() end, "5m",
    kind .. ": the reader gets the files from the honest peer")
  saw.is_over, saw.took_s, saw.size_bytes = true, c:now() - saw.began_s, sum_of(c, paths)
  for name, value in pairs(reader:stats()) do saw[name] = value - (before[name] or 0) end
  for _, path in ipairs(reader:files()) do
    c:check(reader:has(path), kind .. ": forged bytes are visible under " .. path)
  end
  c:check(#reader:files() == #c:manifest(), kind .. ": there are files that nobody registered")
  c:check(may_retry or saw.failed == 0,
    kind .. ": " .. saw.failed .. " pulls failed although an honest peer has the files")
  c:wait(function() return reader:ready() end, "1m", kind .. ": the reader is ready")
  return saw
end

-- Repeats rounds until the liar was asked. Returns what reader-2 saw: .asked, .ack (the first), .took_s, .size_bytes
-- (of the files), and the change of each puller counter. With `may_retry`, a pull may use up its attempts.
function M.ask(c, kind, options, may_retry)
  for _ = 1, 10 do
    local saw = round(c, kind, options, may_retry)
    if saw.asked > 0 then return saw end
  end
  c:check(false, kind .. ": the hostile peer was never asked")
  return round(c, kind, options, may_retry)
end

return M
