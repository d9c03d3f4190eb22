# Indexes pages of the manual for `replisim describe WORD` when the program is built.
# usage: LC_ALL=C awk -f manual_index.awk PAGE.md... >manual_index.inc
#
# Prints one initializer of struct passage (describe_docs.c) for each section, table row and list item. The keys of a
# passage are the words of its heading, of its first column, or before its first colon.

# Returns the words of a text in lower case, each between spaces. "c:settle" also yields "settle".
function keys_of(text,    words, count, i, word, keys)
{
    count = split(tolower(text), words, /[^a-z0-9_.:-]+/)
    for (i = 1; i <= count; i++) {
        word = words[i]
        sub(/[.:]+$/, "", word)
        do
            keys = keys " " word
        while (sub(/^[^.:]*[.:]/, "", word))
    }
    return keys " "
}

# Appends words to `passage` and wraps its lines. Links keep only their text, and bold loses its marks.
function fill(text,    words, count, i, word)
{
    count = split(text, words, " ")
    for (i = 1; i <= count; i++) {
        word = words[i]
        column += length(word) + 1
        if (column > 96) {
            passage = passage "\n   "
            column = 4 + length(word)
        }
        gsub(/\]\([^)]*\)?/, "", word)
        gsub(/[[*]/, "", word)
        passage = passage " " word
    }
}

function quote(text)
{
    gsub(/[\\"?]/, "\\\\&", text)
    gsub(/\n/, "\\n", text)
    return "\"" text "\""
}

function begin_passage(names)
{
    passage_keys = keys_of(names)
    passage = "   "
    column = 3
}

function end_passage()
{
    if (passage != "")
        parts = parts "{NULL, " quote(passage_keys) ", " quote(passage "\n") "},\n"
    passage = ""
}

function end_section()
{
    end_passage()
    if (title != "")
        printf "{%s, %s, %s},\n%s", quote(title " (docs/" page ")"), quote(keys_of(title)), quote(body), parts
    body = parts = ""
}

/^#/ {
    end_section()
    title = $0
    sub(/^[# ]+/, "", title)
    page = FILENAME
    sub(/.*\//, "", page)
    next
}

{ body = body ($0 == "" ? "" : "    ") $0 "\n" }
/^ / && passage != "" { fill($0) }
!/^ / { end_passage() }

/^- `/ {
    begin_passage(index($0, ": ") ? substr($0, 1, index($0, ": ")) : $0)
    fill(substr($0, 3))
}

/^\| `.* \|/ {
    cell_count = split(substr($0, 2), cells, / \|/) - 1
    begin_passage(cells[1])
    for (cell = 1; cell <= cell_count; cell++)
        fill((cell > 1 ? "- " : "") cells[cell])
    end_passage()
}

END { end_section() }
