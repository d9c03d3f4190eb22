-- A pod moves to another Node with its volume, so the cache is cold. Reading all files takes longer than its startup
-- probe allows, so Kubernetes kills it repeatedly. Each process skips the files that earlier ones verified, so the pod
-- finally gets ready. Meanwhile a file that the first process verified is corrupted, which is detected soon after.
return {
  name = "rotation-probe-of-a-full-volume",
  about = "A pod is killed repeatedly while it verifies its files. Each start resumes the verification, "
    .. "and damage that occurred meanwhile is repaired.",
  params = { files = 40, bytes = "256KiB", probe = 22, lives = 5 },
  cluster = { writers = 1, readers = 2 },
  storage = { read = "256KiB/s" },
  closing = "short",

  run = function(c)
    local paths = c:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("5m")
    local pod, lives = c:node("reader-1"), 1
    pod:restart{ down = "1s" }
    while lives < c.params.lives do
      c:sleep(c.params.probe)
      if pod:ready() then break end
      pod:kill{ host = false }
      if lives == 1 then pod:corrupt(paths[1], { kind = "flip" }) end
      c:sleep(lives * 10)
      pod:start()
      lives = lives + 1
    end
    c:metric("lives", lives)
    c:check(pod:ready(), "not ready after " .. lives .. " starts")
    c:check(lives > 1, "the pod was ready after its first start, so the run proves nothing")
    c:settle("5m")
    c:check(pod:has(paths[1]), "the damaged file is still there")
  end,
}
