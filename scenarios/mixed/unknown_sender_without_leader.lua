-- A fetch by `arc` has no second MAC, and looks like the stripped fetch of an early version of `current`. Only the
-- sender's record tells them apart. A node without a leader may lack that record, so it refuses unknown senders. It
-- still serves those that it knows to run `arc`.
return {
  name = "mixed-unknown-sender-without-leader",
  about = "A node that is cut off refuses unbound fetches from a sender that it does not know, and accepts them once it has the record.",
  cluster = { writers = 2, readers = 2, release = "current" },
  closing = "short",
  expect = { accept = { "arc" } },

  run = function(c)
    local lagging, attacker = c:node("reader-1"), c:attacker{ on_path = "all" }
    local function capture_fetch(from)
      c:go(function() c:flush{ bytes = "1KiB" } end)
      return attacker:capture{ type = "FetchFile", from = from }
    end
    local function cut_off(older)
      c.net:partition(lagging, { "writer-1", "writer-2", "reader-2", older })
      c:sleep("15s")
    end
    local older = c:add{ release = "arc" }
    cut_off(older)
    local fetch = capture_fetch(older)
    c:check(attacker:replay(fetch, { to = lagging }).code == "auth", "the fetch of an unknown sender is accepted")
    c.net:heal()
    c:settle("2m")
    cut_off(older)
    c:check(attacker:replay(fetch, { to = lagging }).status == "ok", "the fetch of a known `arc` node is refused")
    c.net:heal()
  end,
}
