#!/bin/sh
# Checks that named_code.py accepts correct pages, and reports each planted mistake and nothing else.
#
# usage: test_named_code.sh NAMED_CODE_PY
set -eu

checker=$1
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT INT TERM
cd "$root"
mkdir -p docs/reference src
echo '### some_key' >docs/reference/config.md
cat >src/a.c <<'END'
static void declared(void);

/* commented() is not defined either. */
static int plain(int first,
                 int second)
{
    if (in_b(first)) {
        return second;
    }
}

void(wrapped)(void)
{
}
END
printf 'int in_b(int value)\n{\n}\n' >src/b.c

cat >good.md <<'END'
1. In `src/a.c`, `plain()` calls
   `wrapped()`. In `src/b.c`, `in_b()` reads `some_key` of `current`, like all of `src/`.
END
python3 "$checker" . good.md

cat >tour.md <<'END'
1. A wrong path: `src/gone.c`, `gone/`.
2. A wrong function: `src/a.c`, `missing()`, `lain()`, `declared()`, `commented()`.
3. A function of another file: `src/b.c`, `src/a.c`, `in_b()`.
4. A function whose file is in another item: `plain()`.
5. A function without parentheses: `src/a.c`, `plain`.
END
cat >other.md <<'END'
| `src/a.c` | `any_word`, `command >src/out.txt` |
| `wrapped()` | `a.c` |
END
echo 'No names.' >empty.md
if python3 "$checker" . tour.md other.md empty.md >found.txt; then
    echo "the planted mistakes pass"
    exit 1
fi
diff - found.txt <<'END'
tour.md: src/gone.c does not exist
tour.md: gone/ does not exist
tour.md: src/a.c does not define missing()
tour.md: src/a.c does not define lain()
tour.md: src/a.c does not define declared()
tour.md: src/a.c does not define commented()
tour.md: src/a.c does not define in_b()
tour.md: no file is named before plain()
tour.md: plain is not a path, a function with parentheses or a configuration key
other.md: src/out.txt does not exist
other.md: no file is named before wrapped()
other.md: a.c does not exist
empty.md: names no path
empty.md: names no function
END
