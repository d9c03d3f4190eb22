#include "protocol/manifest/manifest_tree.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/manifest/command_decode.h"

/* An inner node's slot holds a child and that child's first entry, which the child keeps alive. */
struct slot {
    const struct rp_tree_node *child;  /* owned; NULL in a leaf */
    const struct rp_file_entry *first; /* owned in a leaf, borrowed from the child above */
};

/* Of all entries of a subtree. */
struct sum {
    size_t entry_count;
    struct rp_digest digest;
};

struct rp_tree_node {
    uint32_t reference_count;
    uint16_t slot_count;
    uint16_t level; /* 0: leaf */
    struct sum sum;
    struct slot slots[];
};

/* ---- Nodes ----------------------------------------------------------------------------------- */

/* References are counted in otherwise immutable memory. */
static struct rp_tree_node *mutable_node(const struct rp_tree_node *node)
{
    return (struct rp_tree_node *)(uintptr_t)node;
}

const struct rp_tree_node *rp_tree_retain(const struct rp_tree_node *root)
{
    if (root != NULL) {
        mutable_node(root)->reference_count += 1;
    }
    return root;
}

static void free_node(const struct rp_alloc *alloc, struct rp_tree_node *node);

static inline void release_node(const struct rp_alloc *alloc, const struct rp_tree_node *shared)
{
    struct rp_tree_node *node = mutable_node(shared);
    RP_ASSERT(node->reference_count > 0);
    node->reference_count -= 1;
    if (node->reference_count == 0) {
        free_node(alloc, node);
    }
}

static void free_node(const struct rp_alloc *alloc, struct rp_tree_node *node)
{
    const struct slot *end = node->slots + node->slot_count;
    if (node->level == 0) {
        for (const struct slot *slot = node->slots; slot < end; slot++) {
            rp_file_entry_release(slot->first);
        }
    } else {
        for (const struct slot *slot = node->slots; slot < end; slot++) {
            release_node(alloc, slot->child);
        }
    }
    rp_release(alloc, node);
}

void rp_tree_release(const struct rp_alloc *alloc, const struct rp_tree_node *root)
{
    if (root != NULL) {
        release_node(alloc, root);
    }
}

static struct sum sum_of(const struct slot *slots, size_t count)
{
    struct sum sum = {0};
    for (size_t i = 0; i < count; i++) {
        struct sum part =
            slots[i].child != NULL ? slots[i].child->sum : (struct sum){1, slots[i].first->digest};
        sum.entry_count += part.entry_count;
        sum.digest.low += part.digest.low;
        sum.digest.high += part.digest.high;
    }
    return sum;
}

/* Its slots and its sum are the caller's to fill. NULL: out of memory. */
static struct rp_tree_node *allocate_node(const struct rp_tree *tree, uint16_t level, size_t count)
{
    struct rp_tree_node *node =
        rp_allocate(tree->alloc, sizeof *node + count * sizeof node->slots[0]);
    if (node != NULL) {
        node->reference_count = 1;
        node->slot_count = (uint16_t)count;
        node->level = level;
    }
    return node;
}

static void retain_slots(const struct rp_tree_node *node)
{
    const struct slot *end = node->slots + node->slot_count;
    if (node->level == 0) {
        for (const struct slot *slot = node->slots; slot < end; slot++) {
            rp_file_entry_counted(slot->first)->reference_count += 1;
        }
    } else {
        for (const struct slot *slot = node->slots; slot < end; slot++) {
            mutable_node(slot->child)->reference_count += 1;
        }
    }
}

/* Takes references of its own. NULL: out of memory. */
static const struct rp_tree_node *make_node(const struct rp_tree *tree, uint16_t level,
                                            const struct slot *slots, size_t count)
{
    struct rp_tree_node *node = allocate_node(tree, level, count);
    if (node != NULL) {
        memcpy(node->slots, slots, count * sizeof slots[0]);
        node->sum = sum_of(slots, count);
        retain_slots(node);
    }
    return node;
}

static struct slot slot_of(const struct rp_tree_node *node)
{
    struct slot slot = {node, node->slots[0].first};
    return slot;
}

size_t rp_tree_count(const struct rp_tree_node *root)
{
    return root == NULL ? 0 : root->sum.entry_count;
}

struct rp_digest rp_tree_digest(const struct rp_tree_node *root)
{
    struct rp_digest none = {0, 0};
    return root == NULL ? none : root->sum.digest;
}

/* ---- Order ----------------------------------------------------------------------------------- */

static inline int compare(enum rp_tree_order order, const struct rp_file_entry *entry,
                          const struct rp_tree_key *key)
{
    if (order == RP_TREE_BY_AGE && entry->lsn != key->lsn) {
        return entry->lsn < key->lsn ? -1 : 1;
    }
    int side = order == RP_TREE_BY_DATABASE ? rp_view_compare(entry->database, key->database) : 0;
    return side != 0 ? side : rp_view_compare(entry->path, key->path);
}

/* Where a key falls among the slots of a node. */
struct place {
    size_t count;  /* so many slots begin at or before it */
    bool is_equal; /* the last of them begins with it */
};

/* The last slot is tried first, since the names of files grow with time. */
static struct place place_in(enum rp_tree_order order, const struct rp_tree_node *node,
                             const struct rp_tree_key *key)
{
    size_t low = 0;
    size_t high = node->slot_count;
    for (size_t middle = high - 1; low < high; middle = low + (high - low) / 2) {
        int side = compare(order, node->slots[middle].first, key);
        if (side == 0) {
            return (struct place){middle + 1, true};
        }
        if (side < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return (struct place){low, false};
}

/* The child that has the key, or would have it; in a leaf, the entry that is equal. */
static size_t slot_at(struct place place)
{
    return place.count == 0 ? 0 : place.count - 1;
}

static struct rp_tree_key key_of(const struct rp_file_entry *entry)
{
    struct rp_tree_key key = {entry->database, entry->path, entry->lsn};
    return key;
}

/* ---- Search ---------------------------------------------------------------------------------- */

/* A hint is the number of a slot for each level, as digits; that of the leaf is the lowest. */
#define HINT_BITS      5u
#define HINT_LEVEL_MAX 5u
_Static_assert(RP_TREE_FANOUT == 1u << HINT_BITS, "a digit names any slot");
_Static_assert((HINT_LEVEL_MAX + 1) * HINT_BITS <= 8 * sizeof(rp_tree_hint), "the digits fit");

/* `hint_out` leads to the last entry at or before the key; if there is none, to the first. */
static const struct rp_file_entry *search(const struct rp_tree_node *node, struct rp_view path,
                                          rp_tree_hint *hint_out)
{
    const struct rp_tree_key key = {.path = path};
    *hint_out = 0;
    while (node != NULL) {
        struct place place = place_in(RP_TREE_BY_PATH, node, &key);
        const struct slot *slot = &node->slots[slot_at(place)];
        *hint_out = *hint_out << HINT_BITS | (rp_tree_hint)slot_at(place);
        if (node->level == 0 && place.is_equal) {
            return slot->first;
        }
        node = slot->child;
    }
    return NULL;
}

const struct rp_file_entry *rp_tree_find(const struct rp_tree_node *root, struct rp_view path)
{
    rp_tree_hint ignored;
    return search(root, path, &ignored);
}

/* Whatever entry is there, and the next one. None: the tree has no such place. */
static struct rp_tree_neighbours follow(const struct rp_tree_node *node, rp_tree_hint hint)
{
    struct rp_tree_neighbours there = {NULL, NULL};
    while (node != NULL && node->level <= HINT_LEVEL_MAX) {
        size_t slot = (hint >> (HINT_BITS * node->level)) % RP_TREE_FANOUT;
        if (slot >= node->slot_count) {
            return (struct rp_tree_neighbours){NULL, NULL};
        }
        there.before = node->slots[slot].first;
        there.after = slot + 1 < node->slot_count ? node->slots[slot + 1].first : there.after;
        node = node->slots[slot].child;
    }
    return there;
}

const struct rp_file_entry *rp_tree_find_path(const struct rp_tree_node *root, struct rp_view path,
                                              rp_tree_hint *hint)
{
    struct rp_tree_neighbours there = follow(root, *hint);
    if (there.before != NULL) {
        int order = rp_view_compare(there.before->path, path);
        if (order == 0) {
            return there.before;
        }
        bool is_absent = order > 0
                             ? there.before == root->slots[0].first
                             : there.after == NULL || rp_view_compare(path, there.after->path) < 0;
        if (is_absent) {
            return NULL;
        }
    }
    return search(root, path, hint);
}

struct rp_tree_neighbours rp_tree_neighbours(const struct rp_tree_node *root, struct rp_view path)
{
    const struct rp_tree_key key = {.path = path};
    struct rp_tree_neighbours neighbours = {NULL, NULL};
    for (const struct rp_tree_node *node = root; node != NULL;) {
        struct place place = place_in(RP_TREE_BY_PATH, node, &key);
        if (place.count > 0) {
            neighbours.before = node->slots[place.count - 1].first;
        }
        if (place.count < node->slot_count) {
            neighbours.after = node->slots[place.count].first;
        }
        node = node->slots[slot_at(place)].child;
    }
    return neighbours;
}

size_t rp_tree_rank(const struct rp_tree_node *root, struct rp_view path)
{
    const struct rp_tree_key key = {.path = path};
    size_t rank = 0;
    for (const struct rp_tree_node *node = root; node != NULL;) {
        const struct place place = place_in(RP_TREE_BY_PATH, node, &key);
        rank += node->level == 0 ? place.count : sum_of(node->slots, slot_at(place)).entry_count;
        node = node->slots[slot_at(place)].child;
    }
    return rank;
}

const struct rp_file_entry *rp_tree_at(const struct rp_tree_node *root, size_t index)
{
    RP_ASSERT(index < rp_tree_count(root));
    while (root->level > 0) {
        const struct slot *slot = root->slots;
        for (; index >= slot->child->sum.entry_count; slot += 1) {
            index -= slot->child->sum.entry_count;
        }
        root = slot->child;
    }
    return root->slots[index].first;
}

/* ---- Change ---------------------------------------------------------------------------------- */

/* What takes a node's place: nothing, one node, or two after a split. References are the holder's. */
struct successors {
    const struct rp_tree_node *nodes[2];
    size_t count;
};

static void drop_successors(const struct rp_tree *tree, struct successors *successors)
{
    for (size_t i = 0; i < successors->count; i++) {
        rp_tree_release(tree->alloc, successors->nodes[i]);
    }
    successors->count = 0;
}

/* A change of the slots of a node: from `position` on, some give way to others. */
struct splice {
    size_t position, removed_count;
    struct slot added[2];
    size_t added_count;
    bool is_at_end; /* of the whole tree */
};

static void splice_slots(const struct rp_tree_node *node, const struct splice *splice,
                         struct slot *slots_out)
{
    size_t rest = splice->position + splice->removed_count;
    memcpy(slots_out, node->slots, splice->position * sizeof slots_out[0]);
    for (size_t i = 0; i < splice->added_count; i++) {
        slots_out[splice->position + i] = splice->added[i];
    }
    memcpy(slots_out + splice->position + splice->added_count, node->slots + rest,
           (node->slot_count - rest) * sizeof slots_out[0]);
}

/* In halves; but a tree that grows at its end leaves full nodes behind, so no entry moves. */
static int split(const struct rp_tree *tree, const struct rp_tree_node *node,
                 const struct splice *splice, struct successors *out)
{
    struct slot slots[RP_TREE_FANOUT + 1];
    size_t starts[3] = {0, splice->is_at_end ? RP_TREE_FANOUT : RP_TREE_FANOUT / 2,
                        RP_TREE_FANOUT + 1};
    splice_slots(node, splice, slots);
    for (size_t i = 0; i < 2; i++) {
        out->nodes[i] = make_node(tree, node->level, slots + starts[i], starts[i + 1] - starts[i]);
        if (out->nodes[i] == NULL) {
            drop_successors(tree, out);
            return RP_ERR_NOMEM;
        }
        out->count += 1;
    }
    return 0;
}

static struct sum spliced_sum(const struct rp_tree_node *node, const struct splice *splice)
{
    struct sum removed = sum_of(node->slots + splice->position, splice->removed_count);
    struct sum sum = sum_of(splice->added, splice->added_count);
    sum.entry_count += node->sum.entry_count - removed.entry_count;
    sum.digest.low += node->sum.digest.low - removed.digest.low;
    sum.digest.high += node->sum.digest.high - removed.digest.high;
    return sum;
}

static int make_successors(const struct rp_tree *tree, const struct rp_tree_node *node,
                           const struct splice *splice, struct successors *out)
{
    size_t count = node->slot_count + splice->added_count - splice->removed_count;
    RP_ASSERT(count <= RP_TREE_FANOUT + 1);
    *out = (struct successors){0};
    if (count == 0) {
        return 0;
    }
    if (count > RP_TREE_FANOUT) {
        return split(tree, node, splice, out);
    }
    struct rp_tree_node *copy = allocate_node(tree, node->level, count);
    if (copy == NULL) {
        return RP_ERR_NOMEM;
    }
    splice_slots(node, splice, copy->slots);
    copy->sum = spliced_sum(node, splice);
    retain_slots(copy);
    *out = (struct successors){.nodes = {copy}, .count = 1};
    return 0;
}

/* An entry on its way down. */
struct put {
    const struct rp_file_entry *entry;
    struct rp_tree_key key;
    bool is_at_end; /* it came after all slots so far */
};

static int put_below(const struct rp_tree *tree, const struct rp_tree_node *node, struct put *put,
                     struct successors *out)
{
    struct place place = place_in(tree->order, node, &put->key);
    put->is_at_end = put->is_at_end && place.count == node->slot_count;
    if (node->level == 0) {
        struct splice splice = {.position = place.is_equal ? slot_at(place) : place.count,
                                .removed_count = place.is_equal ? 1 : 0,
                                .added = {{NULL, put->entry}},
                                .added_count = 1,
                                .is_at_end = put->is_at_end};
        return make_successors(tree, node, &splice, out);
    }
    struct successors below;
    int error = put_below(tree, node->slots[slot_at(place)].child, put, &below);
    if (error != 0) {
        return error;
    }
    struct splice splice = {.position = slot_at(place),
                            .removed_count = 1,
                            .added_count = below.count,
                            .is_at_end = put->is_at_end};
    for (size_t i = 0; i < below.count; i++) {
        splice.added[i] = slot_of(below.nodes[i]);
    }
    error = make_successors(tree, node, &splice, out);
    drop_successors(tree, &below);
    return error;
}

int rp_tree_put(const struct rp_tree *tree, const struct rp_tree_node **root,
                const struct rp_file_entry *entry)
{
    static const struct rp_tree_node EMPTY_LEAF = {0};
    struct successors successors;
    struct put put = {.entry = entry, .key = key_of(entry), .is_at_end = true};
    int error = put_below(tree, *root == NULL ? &EMPTY_LEAF : *root, &put, &successors);
    if (error != 0) {
        return error;
    }
    const struct rp_tree_node *next = successors.nodes[0];
    if (successors.count == 2) { /* the root was split */
        struct slot slots[2] = {slot_of(next), slot_of(successors.nodes[1])};
        RP_ASSERT(next->level + 1 < RP_TREE_DEPTH_MAX);
        next = make_node(tree, (uint16_t)(next->level + 1), slots, 2);
        drop_successors(tree, &successors);
    }
    if (next == NULL) {
        return RP_ERR_NOMEM;
    }
    rp_tree_release(tree->alloc, *root);
    *root = next;
    return 0;
}

/* The neighbour that fits into one node with the changed child, or the child's own position. */
static size_t merge_partner(const struct rp_tree_node *node, size_t position, size_t child_slots)
{
    if (position > 0 &&
        node->slots[position - 1].child->slot_count + child_slots <= RP_TREE_FANOUT) {
        return position - 1;
    }
    if (position + 1 < node->slot_count &&
        node->slots[position + 1].child->slot_count + child_slots <= RP_TREE_FANOUT) {
        return position + 1;
    }
    return position;
}

/* `child` and the neighbour at `partner` in one node. NULL: out of memory. */
static const struct rp_tree_node *merge(const struct rp_tree *tree, const struct rp_tree_node *node,
                                        size_t position, size_t partner,
                                        const struct rp_tree_node *child)
{
    struct slot slots[RP_TREE_FANOUT];
    const struct rp_tree_node *neighbour = node->slots[partner].child;
    const struct rp_tree_node *first = partner < position ? neighbour : child;
    const struct rp_tree_node *second = partner < position ? child : neighbour;
    memcpy(slots, first->slots, first->slot_count * sizeof slots[0]);
    memcpy(slots + first->slot_count, second->slots, second->slot_count * sizeof slots[0]);
    return make_node(tree, child->level, slots, (size_t)first->slot_count + second->slot_count);
}

/* `splice` adds no more than it removes. `node_out` is NULL if nothing is left. */
static int shrink(const struct rp_tree *tree, const struct rp_tree_node *node,
                  const struct splice *splice, const struct rp_tree_node **node_out)
{
    struct successors successors;
    int error = make_successors(tree, node, splice, &successors);
    if (error == 0) {
        *node_out = successors.nodes[0];
    }
    return error;
}

static int remove_in_child(const struct rp_tree *tree, const struct rp_tree_node *node,
                           size_t position, const struct rp_tree_node *child,
                           const struct rp_tree_node **node_out)
{
    size_t partner = child == NULL ? position : merge_partner(node, position, child->slot_count);
    struct splice splice = {.position = partner < position ? partner : position,
                            .removed_count = partner == position ? 1 : 2};
    const struct rp_tree_node *merged = NULL;
    if (partner != position) {
        merged = merge(tree, node, position, partner, child);
        if (merged == NULL) {
            return RP_ERR_NOMEM;
        }
        child = merged;
    }
    if (child != NULL) {
        splice.added[splice.added_count++] = slot_of(child);
    }
    int error = shrink(tree, node, &splice, node_out);
    rp_tree_release(tree->alloc, merged);
    return error;
}

/* `key` is present. */
static int remove_below(const struct rp_tree *tree, const struct rp_tree_node *node,
                        const struct rp_tree_key *key, const struct rp_tree_node **node_out)
{
    struct place place = place_in(tree->order, node, key);
    size_t position = slot_at(place);
    if (node->level == 0) {
        RP_ASSERT(place.is_equal);
        struct splice splice = {.position = position, .removed_count = 1};
        return shrink(tree, node, &splice, node_out);
    }
    const struct rp_tree_node *child = NULL;
    int error = remove_below(tree, node->slots[position].child, key, &child);
    if (error == 0) {
        error = remove_in_child(tree, node, position, child, node_out);
        rp_tree_release(tree->alloc, child);
    }
    return error;
}

int rp_tree_remove(const struct rp_tree *tree, const struct rp_tree_node **root,
                   const struct rp_file_entry *entry)
{
    const struct rp_tree_key key = key_of(entry);
    const struct rp_tree_node *next = NULL;
    int error = remove_below(tree, *root, &key, &next);
    if (error != 0) {
        return error;
    }
    while (next != NULL && next->level > 0 && next->slot_count == 1) {
        const struct rp_tree_node *only = rp_tree_retain(next->slots[0].child);
        rp_tree_release(tree->alloc, next);
        next = only;
    }
    rp_tree_release(tree->alloc, *root);
    *root = next;
    return 0;
}

/* ---- Walk ------------------------------------------------------------------------------------ */

static void descend_first(struct rp_tree_walk *walk, const struct rp_tree_node *node)
{
    for (;;) {
        walk->depth += 1;
        RP_ASSERT(walk->depth < RP_TREE_DEPTH_MAX);
        walk->nodes[walk->depth] = node;
        walk->slots[walk->depth] = 0;
        if (node->level == 0) {
            return;
        }
        node = node->slots[0].child;
    }
}

/* From a leaf that is used up to the next one. */
static void climb(struct rp_tree_walk *walk)
{
    while (walk->depth >= 0 && walk->slots[walk->depth] >= walk->nodes[walk->depth]->slot_count) {
        walk->depth -= 1;
        if (walk->depth >= 0) {
            walk->slots[walk->depth] = (uint16_t)(walk->slots[walk->depth] + 1);
        }
    }
    if (walk->depth >= 0 && walk->nodes[walk->depth]->level > 0) {
        const struct rp_tree_node *node = walk->nodes[walk->depth];
        descend_first(walk, node->slots[walk->slots[walk->depth]].child);
    }
}

void rp_tree_walk_first(struct rp_tree_walk *walk, const struct rp_tree_node *root)
{
    walk->depth = -1;
    if (root != NULL) {
        descend_first(walk, root);
    }
}

void rp_tree_walk_after(struct rp_tree_walk *walk, enum rp_tree_order order,
                        const struct rp_tree_node *root, struct rp_tree_key key)
{
    walk->depth = -1;
    for (const struct rp_tree_node *node = root; node != NULL;) {
        struct place place = place_in(order, node, &key);
        size_t slot = node->level == 0 ? place.count : slot_at(place);
        walk->depth += 1;
        RP_ASSERT(walk->depth < RP_TREE_DEPTH_MAX);
        walk->nodes[walk->depth] = node;
        walk->slots[walk->depth] = (uint16_t)slot;
        node = node->level == 0 ? NULL : node->slots[slot].child;
    }
    climb(walk);
}

const struct rp_file_entry *rp_tree_walk_next(struct rp_tree_walk *walk)
{
    if (walk->depth < 0) {
        return NULL;
    }
    const struct rp_file_entry *entry =
        walk->nodes[walk->depth]->slots[walk->slots[walk->depth]].first;
    walk->slots[walk->depth] = (uint16_t)(walk->slots[walk->depth] + 1);
    climb(walk);
    return entry;
}

static bool is_same_sum(struct sum left, struct sum right)
{
    return left.entry_count == right.entry_count && left.digest.low == right.digest.low &&
           left.digest.high == right.digest.high;
}

bool rp_tree_equal(const struct rp_tree_node *left, const struct rp_tree_node *right)
{
    if (left == right) {
        return true;
    }
    if (left == NULL || right == NULL || !is_same_sum(left->sum, right->sum)) {
        return false;
    }
    struct rp_tree_walk left_walk;
    struct rp_tree_walk right_walk;
    rp_tree_walk_first(&left_walk, left);
    rp_tree_walk_first(&right_walk, right);
    for (;;) {
        const struct rp_file_entry *left_entry = rp_tree_walk_next(&left_walk);
        const struct rp_file_entry *right_entry = rp_tree_walk_next(&right_walk);
        if (left_entry == NULL || right_entry == NULL) {
            return left_entry == right_entry;
        }
        if (!rp_file_entry_equal(left_entry, right_entry)) {
            return false;
        }
    }
}

/* ---- Soundness ------------------------------------------------------------------------------- */

static bool slot_is_sound(enum rp_tree_order order, const struct rp_tree_node *node, size_t i)
{
    const struct slot *slot = &node->slots[i];
    struct rp_tree_key key = key_of(slot->first);
    if (i > 0 && compare(order, node->slots[i - 1].first, &key) >= 0) {
        return false;
    }
    if (node->level == 0) {
        return slot->child == NULL;
    }
    return slot->child->level + 1 == node->level && slot->child->slots[0].first == slot->first &&
           rp_tree_is_sound(order, slot->child);
}

bool rp_tree_is_sound(enum rp_tree_order order, const struct rp_tree_node *root)
{
    if (root == NULL) {
        return true;
    }
    for (size_t i = 0; i < root->slot_count; i++) {
        if (!slot_is_sound(order, root, i)) {
            return false;
        }
    }
    return root->slot_count > 0 && root->slot_count <= RP_TREE_FANOUT &&
           is_same_sum(root->sum, sum_of(root->slots, root->slot_count));
}
