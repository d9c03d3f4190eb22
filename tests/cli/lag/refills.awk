# Reads result.json, split into one line per part, and prints the refills in `lag_parts` in the format of trace.awk.
function number(key)
{
    if (!match($0, "\"" key "\":[0-9.e-]+")) return ""
    return substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3)
}
/"window":"","node":"[^"]*","kind":"refill"/ {
    sub(/"buckets".*/, "")
    split($0, part, "\"")
    max = number("max")
    printf "refill %s %d %d %s\n", part[8], number("arrived") + number("after_story"),
        number("superseded") + number("deleted") + number("missing") + number("retired"),
        max == "" ? "null" : sprintf("%.9f", max)
}
