#include "sim/guarantees/account.h"

void sim_account_init(struct sim_account *account, const struct rp_alloc *alloc)
{
    *account = (struct sim_account){.alloc = alloc};
    rp_arena_init(&account->arena, alloc);
}

struct sim_account_path *sim_account_path(struct sim_account *account, size_t number,
                                          struct rp_view text)
{
    struct sim_account_path *path = sim_dense_get(&account->paths, number);
    if (path == NULL) {
        path = sim_arena_allocate(&account->arena, sizeof *path);
        *path = (struct sim_account_path){.account = account, .text = text};
        account->change_count += 1;
        sim_dense_put(account->alloc, &account->paths, number, path);
    }
    return path;
}

/* ---- Questions -------------------------------------------------------------------------------- */

bool sim_account_is_stored(const struct sim_account_file *file, uint64_t volume)
{
    return volume / 64 < file->word_count && (file->volume_bits[volume / 64] >> (volume % 64) & 1);
}

/* A merge or a rewrite may be refused, so it holds the rows of its sources only once it is registered. */
static bool counts_as_copy(const struct sim_account_file *file,
                           const struct sim_account_write *write)
{
    return !file->is_outdated &&
           (file->kind == SIM_ACCOUNT_FLUSH || file == write->origin || file->listed_ns != 0);
}

bool sim_account_has_copy(const struct sim_account_write *write, uint64_t volume)
{
    const struct sim_account_holder *holder = write->holders;
    while (holder != NULL &&
           !(sim_account_is_stored(holder->file, volume) && counts_as_copy(holder->file, write))) {
        holder = holder->older;
    }
    return holder != NULL;
}

bool sim_account_was_damaged(const struct sim_account_write *write, uint64_t volume,
                             rp_time_ns since_ns)
{
    for (const struct sim_account_holder *each = write->holders; each != NULL; each = each->older) {
        const struct sim_account_damage *damage = each->file->damages;
        for (; damage != NULL && damage->at_ns >= since_ns; damage = damage->older) {
            if (damage->volume == volume) {
                return true;
            }
        }
    }
    return false;
}

const struct sim_account_file *sim_account_listed_holder(const struct sim_account_write *write)
{
    const struct sim_account_holder *holder = write->holders;
    while (holder != NULL && holder->file->path->listed != holder->file) {
        holder = holder->older;
    }
    return holder == NULL ? NULL : holder->file;
}

/* Returns the file with which a chain of unregistered rewrites begins. */
static struct sim_account_file *base_of(struct sim_account_file *file)
{
    while (file->kind == SIM_ACCOUNT_REWRITE && file->listed_ns == 0) {
        file = file->sources[0];
    }
    return file;
}

static bool is_current_or_pending(const struct sim_account_file *file)
{
    return file->path->listed == file || sim_account_is_pending(file);
}

bool sim_account_is_pending(const struct sim_account_file *file)
{
    if (file->kind == SIM_ACCOUNT_FLUSH) {
        /* An overlapping change may win, unless this flush has overwritten its last copy. */
        const struct sim_account_file *winner = file->path->listed;
        return file->pending_count > 0 &&
               (file->path->changed_ns < file->sent_ns ||
                (winner != NULL && winner->copy_count == 0 && winner->removal.overwriter == file));
    }
    /* A merge or a rewrite can take effect only in place of the files that it has read. A merge also loses to a
     * client's change of its own path. */
    bool is_pending = file->listed_ns == 0 &&
                      (file->kind == SIM_ACCOUNT_REWRITE || file->path->changed_ns < file->sent_ns);
    for (size_t index = 0; is_pending && index < file->source_count; index += 1) {
        is_pending = is_current_or_pending(file->sources[index]);
    }
    return is_pending;
}

bool sim_account_is_owed(const struct sim_account_write *write)
{
    if (write->is_void || write->is_deleted || write->origin == NULL) {
        return false;
    }
    if (write->registered_ns != 0) {
        return true;
    }
    /* A later flush may win over a rewrite, even if it has the bytes that the rewrite has read. And a rewrite that has
     * lost to another change is not repeated when that change is undone. */
    const struct sim_account_file *base = base_of(write->origin);
    return write->is_acknowledged && sim_account_is_pending(write->origin) &&
           (!base->is_blind_rewrite || base->listed_ns != 0) &&
           base->sent_ns <= write->origin->sent_ns &&
           (base == write->origin || base->relisted_ns <= write->origin->sent_ns);
}

/* Decides whether the fault model allows the removal of a write's last copy. */
static bool is_due_to_fault(const struct sim_account_write *write,
                            const struct sim_account_removal *removal)
{
    /* If a client overwrote the copy and the new file has yet to take effect, the fate of that file is judged instead. */
    if (removal->overwriter != NULL && sim_account_is_pending(removal->overwriter)) {
        return true;
    }
    return removal->is_fault || write->fault_ns > removal->unaware_ns;
}

bool sim_account_is_lost(const struct sim_account_write *write, struct sim_account_loss *loss_out)
{
    *loss_out = write->loss != NULL ? *write->loss : (struct sim_account_loss){0};
    if (write->loss != NULL || write->is_provisional || !sim_account_is_owed(write)) {
        return write->loss != NULL;
    }
    for (const struct sim_account_holder *each = write->holders; each != NULL; each = each->older) {
        const struct sim_account_file *file = each->file;
        if (!counts_as_copy(file, write)) {
            continue;
        }
        loss_out->file = loss_out->file == NULL ? file : loss_out->file;
        if (file->copy_count > 0) {
            *loss_out = (struct sim_account_loss){.file = file};
            return write->is_unreturned;
        }
        if (file->removal.at_ns > loss_out->removal.at_ns) {
            loss_out->removal = file->removal;
        }
    }
    loss_out->file = loss_out->file == NULL ? write->origin : loss_out->file;
    loss_out->removal.is_fault = is_due_to_fault(write, &loss_out->removal);
    return true;
}

/* ---- Clients ---------------------------------------------------------------------------------- */

static struct sim_account_write *add_write(struct sim_account *account)
{
    struct sim_account_write *write = sim_arena_allocate(&account->arena, sizeof *write);
    sim_dense_put(account->alloc, &account->writes, account->write_count++, write);
    return write;
}

/* The file's array must have room. A file that gets a write from two sources holds it twice. */
static void hold(struct sim_account *account, struct sim_account_file *file,
                 struct sim_account_write *write)
{
    struct sim_account_holder *holder = sim_arena_allocate(&account->arena, sizeof *holder);
    *holder = (struct sim_account_holder){file, write->holders};
    write->holders = holder;
    write->origin = write->origin == NULL ? file : write->origin;
    file->writes[file->write_count++] = write;
}

static void inherit_writes(struct sim_account *account, struct sim_account_file *file)
{
    size_t write_count = 1;
    for (size_t index = 0; index < file->source_count; index += 1) {
        write_count += file->sources[index]->write_count;
    }
    RP_ASSERT(write_count <= UINT32_MAX);
    file->writes = sim_arena_allocate(&account->arena, write_count * sizeof(void *));
    for (size_t index = 0; index < file->source_count; index += 1) {
        const struct sim_account_file *source = file->sources[index];
        for (size_t row = 0; row < source->write_count; row += 1) {
            /* A rewrite stands for the earlier ones too, which keeps the cost of a chain linear. */
            if (file->kind != SIM_ACCOUNT_REWRITE ||
                source->writes[row]->origin->kind != SIM_ACCOUNT_REWRITE) {
                hold(account, file, source->writes[row]);
            }
        }
    }
}

struct sim_account_file *sim_account_send(struct sim_account *account,
                                          const struct sim_account_file *request)
{
    account->change_count += 1;
    struct sim_account_file *file = sim_arena_allocate(&account->arena, sizeof *file);
    RP_ASSERT(request->sent_ns > 0);
    *file = *request;
    file->pending_count = 1;
    if (file->source_count > 0) {
        const size_t size_bytes = file->source_count * sizeof(void *);
        file->sources = memcpy(sim_arena_allocate(&account->arena, size_bytes),
                               (const void *)request->sources, size_bytes);
        file->kind = file->sources[0]->path == file->path ? SIM_ACCOUNT_REWRITE : SIM_ACCOUNT_MERGE;
    }
    inherit_writes(account, file);
    if (file->kind != SIM_ACCOUNT_MERGE) {
        file->own = add_write(account);
        hold(account, file, file->own);
    }
    file->next = file->path->files;
    file->path->newest = file->path->files = file;
    account->requested_ns = file->sent_ns;
    if (file->kind == SIM_ACCOUNT_FLUSH && file->size_bytes > account->flush_bytes_max) {
        account->flush_bytes_max = file->size_bytes;
    }
    sim_dense_put(account->alloc, &account->files, account->file_count++, file);
    return file;
}

static void keep_loss(struct sim_account *account, struct sim_account_write *write,
                      struct sim_account_loss loss)
{
    write->loss = memcpy(sim_arena_allocate(&account->arena, sizeof loss), &loss, sizeof loss);
}

/* A signed request takes effect once, so repeating it cannot restore a write whose copies and entry are gone. The loss
 * keeps its cause, even if a node stores the bytes again until it recognises the request. */
static void make_loss_final(struct sim_account *account, struct sim_account_write *write)
{
    struct sim_account_loss loss;
    if (sim_account_listed_holder(write) == NULL && sim_account_is_lost(write, &loss)) {
        keep_loss(account, write, loss);
        write->is_deleted = true;
    }
}

void sim_account_resend(struct sim_account *account, struct sim_account_file *file, bool is_signed,
                        rp_time_ns now_ns)
{
    account->change_count += 1;
    if (file->own != NULL && !sim_account_is_pending(file)) {
        file->own->is_acknowledged = false;
    }
    if (is_signed && file->own != NULL && file->pending_count == 0) {
        make_loss_final(account, file->own);
    }
    file->pending_count += !is_signed;
    file->path->newest = file;
    file->sent_ns = account->requested_ns = now_ns;
}

void sim_account_defer(struct sim_account_file *file)
{
    file->path->account->change_count += 1;
    file->own->is_provisional = true;
}

void sim_account_void(struct sim_account_file *file)
{
    file->path->account->change_count += 1;
    for (size_t row = 0; row < file->write_count; row += 1) {
        file->writes[row]->is_void = true;
    }
    /* Whatever made these bytes first, a client's request for them replaces what the path holds, as a flush does. */
    file->kind = SIM_ACCOUNT_FLUSH;
}

void sim_account_acknowledge(struct sim_account_file *file)
{
    file->path->account->change_count += 1;
    if (file->own != NULL) {
        file->own->is_acknowledged = true;
    }
    for (size_t row = 0; row < file->write_count; row += 1) {
        file->writes[row]->is_provisional = false;
    }
}

/* A write that was lost before a client deleted it stays lost. */
static void delete_writes(struct sim_account *account, struct sim_account_file *file)
{
    for (size_t row = 0; file != NULL && row < file->write_count; row += 1) {
        struct sim_account_loss loss;
        if (sim_account_is_lost(file->writes[row], &loss) && loss.removal.overwriter == NULL) {
            keep_loss(account, file->writes[row], loss);
        }
        file->writes[row]->is_deleted = true;
    }
}

void sim_account_acknowledge_deletion(struct sim_account *account, struct sim_account_path *path,
                                      rp_time_ns sent_ns)
{
    account->change_count += 1;
    if (path->listed != NULL && path->listed->listed_ns < sent_ns) {
        delete_writes(account, path->listed);
    }
}

struct sim_account_write *sim_account_buffer(struct sim_account *account)
{
    account->change_count += 1;
    struct sim_account_write *write = add_write(account);
    write->is_acknowledged = true;
    return write;
}

void sim_account_flush_buffer(struct sim_account *account, struct sim_account_file *file,
                              struct sim_account_write *const *writes, size_t count)
{
    account->change_count += 1;
    RP_ASSERT(file->kind == SIM_ACCOUNT_FLUSH);
    file->own->is_void = true;
    file->writes = sim_arena_allocate(&account->arena, count * sizeof(void *));
    file->write_count = 0;
    for (size_t index = 0; index < count; index += 1) {
        hold(account, file, writes[index]);
        if (writes[index]->registered_ns == 0) {
            writes[index]->registered_ns = file->listed_ns;
        }
    }
}

void sim_account_lose_buffered(struct sim_account *account, struct sim_account_write *write,
                               const struct sim_account_removal *removal)
{
    account->change_count += 1;
    RP_ASSERT(write->holders == NULL);
    keep_loss(account, write, (struct sim_account_loss){.removal = *removal});
}

/* ---- The list of files ------------------------------------------------------------------------ */

static void outdate(struct sim_account_file *file)
{
    if (file->is_outdated && file->kind == SIM_ACCOUNT_REWRITE && file->own->is_void) {
        return; /* The rest of the chain is outdated already. */
    }
    file->is_outdated = true;
    if (file->kind == SIM_ACCOUNT_REWRITE) {
        file->own->is_void = true;
    }
    for (size_t index = 0; index < file->source_count; index += 1) {
        outdate(file->sources[index]);
    }
}

/* A client's flush takes effect, and replaces the rows that its path held. If those were acknowledged, they are lost
 * with it, so it is no longer provisional. */
static void apply_flush(struct sim_account_file *flush)
{
    struct sim_account_file *replaced = flush->path->listed;
    flush->pending_count -= 1;
    if (replaced == flush) {
        return;
    }
    if (flush->path->last_listed != NULL) {
        flush->path->last_listed->is_outdated = true;
    }
    for (size_t row = 0; replaced != NULL && row < replaced->write_count; row += 1) {
        if (flush->own != NULL && !replaced->writes[row]->is_provisional) {
            flush->own->is_provisional = false;
        }
        replaced->writes[row]->is_deleted = true;
    }
    for (size_t row = 0; flush->listed_ns != 0 && row < flush->write_count; row += 1) {
        /* The client has written the same bytes again. A merged file may still hold the earlier ones. */
        struct sim_account_write *write = flush->writes[row];
        write->is_void |= !write->is_deleted;
        write->is_deleted = false;
        write->registered_ns = 0;
    }
}

void sim_account_list(struct sim_account_file *file, rp_time_ns now_ns)
{
    file->path->account->change_count += 1;
    struct sim_account_path *path = file->path;
    struct sim_account_file *base = base_of(file);
    if (base->kind == SIM_ACCOUNT_FLUSH && base->pending_count > 0 &&
        (base == file || base->listed_ns == 0)) {
        apply_flush(base);
        path->changed_ns = now_ns;
    }
    for (size_t index = 0; base->kind == SIM_ACCOUNT_MERGE && index < base->source_count; index++) {
        struct sim_account_path *merged = base->sources[index]->path;
        merged->listed = merged->listed == base->sources[index] ? NULL : merged->listed;
    }
    if (base != file) {
        outdate(file->sources[0]);
        path->changed_ns = now_ns;
    }
    for (size_t row = 0; row < file->write_count; row += 1) {
        struct sim_account_write *write = file->writes[row];
        write->registered_ns = write->registered_ns == 0 ? now_ns : write->registered_ns;
    }
    if (file->listed_ns != 0 && path->listed != file) {
        file->relisted_ns = now_ns;
    }
    file->is_outdated = false;
    file->listed_ns = now_ns;
    path->listed = path->last_listed = file;
}

void sim_account_unlist(struct sim_account *account, struct sim_account_path *path,
                        bool is_requested, rp_time_ns now_ns)
{
    account->change_count += 1;
    if (is_requested) {
        delete_writes(account, path->listed);
        path->changed_ns = account->requested_ns = now_ns;
    }
    path->listed = NULL;
}

void sim_account_roll_back(struct sim_account *account, rp_time_ns now_ns)
{
    account->change_count += 1;
    for (size_t index = 0; index < account->write_count; index += 1) {
        struct sim_account_write *write = account->writes.items[index];
        struct sim_account_loss loss;
        if (!sim_account_is_lost(write, &loss) || loss.removal.is_fault) {
            write->fault_ns = now_ns;
        }
    }
}

void sim_account_forget_source(struct sim_account_file *file)
{
    file->path->account->change_count += 1;
    /* A source whose copies are gone already keeps the cause of that loss. */
    file->is_outdated |= file->path->listed != file && file->copy_count > 0;
}

/* ---- Disks ------------------------------------------------------------------------------------ */

void sim_account_add_copy(struct sim_account *account, struct sim_account_file *file,
                          uint64_t volume)
{
    account->change_count += 1;
    if (volume / 64 >= file->word_count) {
        const size_t word_count = volume / 64 * 2 + 1;
        uint64_t *bits = sim_arena_allocate(&account->arena, word_count * sizeof *bits);
        for (size_t word = 0; word < file->word_count; word += 1) {
            bits[word] = file->volume_bits[word];
        }
        file->volume_bits = bits;
        file->word_count = (uint32_t)word_count;
    }
    file->copy_count += !sim_account_is_stored(file, volume);
    file->volume_bits[volume / 64] |= UINT64_C(1) << (volume % 64);
}

void sim_account_remove_copy(struct sim_account_file *file, uint64_t volume,
                             const struct sim_account_removal *removal)
{
    file->path->account->change_count += 1;
    if (!sim_account_is_stored(file, volume)) {
        return;
    }
    RP_ASSERT(file->copy_count > 0);
    RP_ASSERT(removal->unaware_ns <= removal->at_ns);
    file->volume_bits[volume / 64] &= ~(UINT64_C(1) << (volume % 64));
    file->copy_count -= 1;
    if (removal->at_ns >= file->removal.at_ns) {
        file->removal = *removal;
    }
    for (size_t row = 0; removal->is_fault && row < file->write_count; row += 1) {
        struct sim_account_write *write = file->writes[row];
        write->fault_ns = removal->at_ns > write->fault_ns ? removal->at_ns : write->fault_ns;
    }
}

void sim_account_damage(struct sim_account *account, struct sim_account_file *file, uint64_t volume,
                        rp_time_ns now_ns)
{
    account->change_count += 1;
    if (sim_account_is_stored(file, volume)) {
        struct sim_account_damage *damage = sim_arena_allocate(&account->arena, sizeof *damage);
        *damage = (struct sim_account_damage){volume, now_ns, file->damages};
        file->damages = damage;
    }
}
