#!/bin/sh
# Keeps the borders between the folders (folders.txt), by what files include and by what the built libraries ask of
# the system.
#
# usage: layering.sh arrows ROOT              every include stays within folders.txt; no folder grows too large
#        layering.sh calls ROOT BUILD         so does every symbol that a compiled file uses
#        layering.sh symbols BUILD [globals]  no library asks for time, randomness, the environment...
# Prints each violation on a line of its own; exit code 1 when there is one.
set -eu
LC_ALL=C
export LC_ALL
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM

folder_size_max=50
rules=$(cd "$(dirname "$0")" && pwd)

arrows()
{
    cd "$1"
    find protocol fault sim reports tests -name '*.[ch]' | sort >"$scratch/files"
    {
        xargs grep -H '^[[:space:]]*#[[:space:]]*include[[:space:]]*["<]' <"$scratch/files" |
            sed 's/:[^"<]*"\([^"]*\)".*/ include \1/;t;s/:[^"<]*<\([^>]*\)>.*/ library \1/'
        find sim reports -name '*.lua' -exec grep -Ho 'require[ (]*"\(sim\|reports\)\.[^"]*"' {} + |
            sed 's/:[^"]*"\(.*\)"/ require \1/' | sort
    } | awk -f "$rules/uses.awk" "$rules/folders.txt" -
    sed 's|/[^/]*$||' "$scratch/files" | sort | uniq -c |
        awk -v max=$folder_size_max '$1 > max { print $2 ": " $1 " C files and headers, at most " max " are allowed" }'
}

# Includes do not show a function that is declared in a low folder and defined in a high one. Symbols do.
calls()
{
    root=$(cd "$1" && pwd)
    cd "$2"
    find protocol fault sim reports -name '*.c.o' -exec nm -g -A {} + | sed 's|CMakeFiles/[^/]*/||;s|\.o:| |' |
        awk -v root="$root" '
            # An incremental build keeps the objects of sources that have moved.
            !($1 in exists) { path = root "/" $1; exists[$1] = (getline line <path) >= 0; close(path) }
            !exists[$1] { next }
            $(NF - 1) == "U" { uses[++count] = $1 " " $NF; next }
            { home[$NF] = $1 }
            END {
                if (count == 0)
                    print "build call no-objects"
                for (i = 1; i <= count; i++)
                    if (split(uses[i], use) && use[2] in home)
                        print use[1], "call", home[use[2]], use[2]
            }' | awk -f "$rules/uses.awk" "$rules/folders.txt" - | sort
}

everywhere='time|clock_gettime|gettimeofday|clock|rand|srand|random|srandom|rand_r|drand48|arc4random|getrandom|getentropy|RAND_bytes|RAND_priv_bytes|getenv|secure_getenv|setlocale|socket|pthread_create|thrd_create|fork|nanosleep|usleep|sleep'
quiet='open|openat|write|read|fprintf|printf|vfprintf|vprintf|fputs|puts|fputc|putc|putchar|fwrite|fopen|fread|stdout|stderr'

# symbols LIBRARY PATTERN [EXCEPT]: undefined symbols, fortified and 64-bit forms included.
undefined()
{
    nm -u -A "$1" 2>/dev/null | sed 's/@.*//' |
        awk -v forbidden="^(__)?($2)(64)?(_2)?(_chk)?$" -v except="${3:-^$}" \
            '$0 !~ except && $NF ~ forbidden { print $1 " asks for " $NF }'
}

# globals LIBRARY: objects that can change and outlive a call.
globals()
{
    objdump -t "$1" 2>/dev/null | awk -v library="$1" '
        /file format/ { member = $1 }
        $0 ~ / O \.(t?bss|t?data)(\.[^r]|[[:space:]])/ || $0 ~ / O \*COM\*/ {
            print library "(" member ") keeps a changing global: " $NF }'
}

symbols()
{
    for room in protocol fault sim; do
        library=$1/$room/libreplisim_$room.a
        [ -f "$library" ] || continue
        undefined "$library" "$everywhere" 'panic\.c\.o'
        [ "$room" = sim ] || undefined "$library" "$quiet" 'panic\.c\.o'
        [ "${2:-}" != globals ] || globals "$library"
    done
    for library in "$1/protocol/libreplisim_raft.a" "$1/sim/libreplisim_script.a" \
        "$1/sim/libreplisim_base.a" "$1/sim/libreplisim_lua.a" "$1/sim/libreplisim_import.a"; do
        [ -f "$library" ] || continue
        undefined "$library" "$everywhere"
        [ "${2:-}" != globals ] || globals "$library"
    done
}

command=$1
shift
case "$command" in
arrows) found=$(arrows "$@") ;;
calls) found=$(calls "$@") ;;
symbols) found=$(symbols "$@") ;;
*)
    echo "usage: layering.sh arrows ROOT | calls ROOT BUILD | symbols BUILD [globals]" >&2
    exit 2
    ;;
esac
if [ -n "$found" ]; then
    printf '%s\n' "$found"
    exit 1
fi
