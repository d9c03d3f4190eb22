-- Another program may encode the same JSON differently: times in its local zone and with any number of digits,
-- characters as escapes. All nodes share one parser, so they would agree on a bug in it. Paths and sizes are therefore
-- compared with expected values, and the manifest model parses the times. All must survive a snapshot, too.
local PATHS = {
  [ [[db\/slash]] ] = "db/slash",
  [ [[db/\"\\\b\f\n\r\t]] ] = 'db/"\\\b\f\n\r\t',
  [ [[db/\u0041\u007f\u0080\u07FF\u0800\uffff]] ] = "db/A\x7f\u{80}\u{7ff}\u{800}\u{ffff}",
  [ [[db/\ud800\udc00\ud83d\ude00\uDBFF\uDFFF]] ] = "db/\u{10000}\u{1f600}\u{10ffff}",
  [ [[db/\ud83dx\ude00]] ] = "db/\u{fffd}x\u{fffd}",
  ["db/\u{e9}\u{20ac}\u{1f600}"] = "db/\u{e9}\u{20ac}\u{1f600}",
  ["db/\xff\xc0\xaf\xe2\x82"] = "db/" .. ("\u{fffd}"):rep(5),
}
local SIZES = { 0, 9, 10, (1 << 32) + 1, (1 << 53) + 1, math.maxinteger }
local DATES = { "0000-03-01", "1900-03-01", "1969-12-31", "2000-02-29", "2024-02-29", "2024-12-31", "2038-01-20",
  "2100-03-01", "2263-01-01", "9999-11-30" }
local FRACTIONS = { "", ".5", ".000000001", ".120", ",25", ".1234567899" }
local ZONES = { "Z", "+00:00", "-00:30", "-03:30", "-08:00", "+05:45", "+14:00" }
local NO_TIMES = { "", "2026-02-29T00:00:00Z", "1900-02-29T00:00:00Z", "2026-04-31T00:00:00Z", "2026-13-01T00:00:00Z",
  "2026-04-00T00:00:00Z", "2026-04-11T24:00:00Z", "2026-04-11T16:60:00Z", "2026-04-11T16:00:60Z", "2026-04-11T16:00:00",
  "2026-04-11 16:00:00Z", "2026-04-11T16:00:00.Z", "2026-04-11T16:00:00+0200", "2026-04-11T16:00:00Zx",
  "0000-12-31T19:00:00-05:00" } -- the last is the zero time, which means that the field is missing

local function any_time(rng, date, zone)
  return ("%sT%02d:%02d:%02d%s%s"):format(date, rng:int(0, 23), rng:int(0, 59), rng:int(0, 59), rng:pick(FRACTIONS), zone)
end

local function register(c, path, size, time)
  local payload = ('{"file":{"path":"%s","sha256":"%s","size_bytes":%d,"partition_time":"%s","created_at":"%s",'
    .. '"origin_node_id":"%s"}}')
    :format(path, ("a"):rep(64), size, any_time(c.rng, c.rng:pick(DATES), c.rng:pick(ZONES)), time, c:leader().id)
  return c:leader():propose{ type = "RegisterFile", payload = payload }.status == "ok"
end

return {
  name = "consensus-spelled-commands",
  about = "Commands contain times in any zone, escaped characters and large numbers. Nodes decode them as JSON and RFC 3339 specify.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local sizes = {}
    local function take(spelled, path, size, time)
      sizes[path] = size
      c:check(register(c, spelled, size, time), spelled .. " was refused at " .. time)
    end
    for spelled, path in pairs(PATHS) do take(spelled, path, 1, "2026-04-11T16:00:00Z") end
    for row, date in ipairs(DATES) do
      for column, zone in ipairs(ZONES) do
        local path = ("db/%d-%d"):format(row, column)
        take(path, path, SIZES[column % #SIZES + 1], any_time(c.rng, date, zone))
      end
    end
    for _, time in ipairs(NO_TIMES) do c:check(not register(c, "db/undated", 1, time), time .. " was accepted") end

    c:truncate_log()
    c:node("reader-1"):restart{ down = "1s" }
    c:sleep("1s")
    for _, file in ipairs(c:manifest()) do
      c:check(file.size_bytes == sizes[file.path], ("%q is registered with the wrong path or size"):format(file.path))
      c:delete(file.path)
    end
  end,
}
