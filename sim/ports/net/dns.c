#include "sim/ports/net/dns.h"

#include <stdio.h>

#include "protocol/base/error.h"
#include "sim/base/arena.h"
#include "sim/engine/rng.h"
#include "sim/result/effects.h"

struct entry {
    struct rp_view name, service, host, former_host; /* in the arena */
    bool has_host;
    rp_time_ns changed_ns;
};

struct sim_dns {
    const struct rp_alloc *alloc;
    struct sim_rng rng;
    struct rp_arena texts;
    struct entry *entries; /* owned; in order of birth */
    size_t entry_count, entry_max;
    rp_time_ns stale_ns;
    uint64_t stale_count;
    struct json_t *effect; /* borrowed, or NULL */
};

struct sim_dns *sim_dns_new(const struct rp_alloc *alloc, uint64_t seed)
{
    struct sim_dns *dns = sim_allocate(alloc, sizeof *dns);
    dns->alloc = alloc;
    rp_arena_init(&dns->texts, alloc);
    sim_rng_init(&dns->rng, seed, "dns", rp_view_text(NULL), 0);
    return dns;
}

void sim_dns_free(struct sim_dns *dns)
{
    if (dns == NULL) {
        return;
    }
    rp_arena_clear(&dns->texts);
    rp_release(dns->alloc, dns->entries);
    rp_release(dns->alloc, dns);
}

static struct entry *find(struct sim_dns *dns, struct rp_view name)
{
    for (size_t index = 0; index < dns->entry_count; index += 1) {
        if (rp_view_equal(dns->entries[index].name, name)) {
            return &dns->entries[index];
        }
    }
    return NULL;
}

void sim_dns_set(struct sim_dns *dns, rp_time_ns now_ns, struct rp_view service,
                 struct rp_view pod_name, struct rp_view host)
{
    struct entry *entry = find(dns, pod_name);
    if (entry == NULL) {
        entry = SIM_APPEND_IN(dns->alloc, dns->entries, dns->entry_count, dns->entry_max);
        entry->name = sim_arena_copy(&dns->texts, pod_name);
    }
    if (!rp_view_equal(entry->host, host)) {
        entry->former_host = entry->host;
        entry->host = sim_arena_copy(&dns->texts, host);
    }
    entry->service = sim_arena_copy(&dns->texts, service);
    entry->has_host = true;
    entry->changed_ns = now_ns;
}

void sim_dns_remove(struct sim_dns *dns, rp_time_ns now_ns, struct rp_view pod_name)
{
    struct entry *entry = find(dns, pod_name);
    if (entry != NULL && entry->has_host) {
        entry->has_host = false;
        entry->changed_ns = now_ns;
    }
}

void sim_dns_set_stale(struct sim_dns *dns, rp_time_ns stale_ns, struct json_t *effect)
{
    dns->effect = effect;
    dns->stale_ns = stale_ns;
}

bool sim_dns_is_stale(const struct sim_dns *dns)
{
    return dns->stale_ns != 0;
}

uint64_t sim_dns_stale_count(const struct sim_dns *dns)
{
    return dns->stale_count;
}

static bool is_entry_stale(const struct sim_dns *dns, rp_time_ns now_ns, const struct entry *entry)
{
    return now_ns - entry->changed_ns < dns->stale_ns;
}

static struct rp_view visible_host(const struct entry *entry, bool is_stale)
{
    if (is_stale && entry->has_host && entry->former_host.length_bytes > 0) {
        return entry->former_host;
    }
    return entry->has_host || is_stale ? entry->host : rp_view_text(NULL);
}

bool sim_dns_has_stale_entry(const struct sim_dns *dns, rp_time_ns now_ns)
{
    for (size_t index = 0; index < dns->entry_count; index += 1) {
        const struct entry *entry = &dns->entries[index];
        if (is_entry_stale(dns, now_ns, entry) &&
            !rp_view_equal(visible_host(entry, true), visible_host(entry, false))) {
            return true;
        }
    }
    return false;
}

/* The host that a lookup now sees; empty: none. */
static struct rp_view seen_host(struct sim_dns *dns, rp_time_ns now_ns, const struct entry *entry)
{
    bool is_stale = is_entry_stale(dns, now_ns, entry);
    dns->stale_count += is_stale;
    sim_effect_add(is_stale ? dns->effect : NULL);
    return visible_host(entry, is_stale);
}

static bool is_digits(struct rp_view host)
{
    for (size_t index = 0; index < host.length_bytes; index += 1) {
        uint8_t byte = host.bytes[index];
        if (byte != '.' && (byte < '0' || byte > '9')) {
            return false;
        }
    }
    return host.length_bytes > 0;
}

static struct rp_view pick_member(struct sim_dns *dns, rp_time_ns now_ns, struct rp_view caller,
                                  struct rp_view service)
{
    size_t count = 0;
    for (int round = 0; round < 2; round += 1) {
        uint64_t chosen = round == 0 || count == 0 ? 0 : sim_rng_below(&dns->rng, count);
        for (size_t index = 0; index < dns->entry_count; index += 1) {
            const struct entry *entry = &dns->entries[index];
            struct rp_view host = seen_host(dns, now_ns, entry);
            if (host.length_bytes == 0 || !rp_view_equal(entry->service, service) ||
                rp_view_equal(entry->name, caller)) {
                continue;
            }
            if (round == 1 && chosen == 0) {
                return host;
            }
            count += round == 0;
            chosen -= round == 1;
        }
    }
    return rp_view_text(NULL);
}

size_t sim_address_port_offset(struct rp_view address)
{
    size_t offset = address.length_bytes;
    while (offset > 0 && address.bytes[offset - 1] != ':') {
        offset -= 1;
    }
    return offset;
}

size_t sim_dns_peek(const struct sim_dns *dns, rp_time_ns now_ns, struct rp_view address,
                    char text[SIM_ADDRESS_BYTES_MAX])
{
    const size_t offset = sim_address_port_offset(address);
    if (offset < 2) {
        return 0;
    }
    const struct rp_view name = rp_view_make(address.bytes, offset - 1);
    const bool is_numeric = is_digits(name);
    struct rp_view found = name;
    size_t count = is_numeric;
    for (size_t index = 0; !is_numeric && index < dns->entry_count; index += 1) {
        const struct entry *entry = &dns->entries[index];
        struct rp_view host = visible_host(entry, is_entry_stale(dns, now_ns, entry));
        if (host.length_bytes > 0 &&
            (rp_view_equal(entry->name, name) || rp_view_equal(entry->service, name))) {
            found = host;
            count += 1;
        }
    }
    (void)snprintf(text, SIM_ADDRESS_BYTES_MAX, "%.*s:%.*s", (int)found.length_bytes,
                   (const char *)found.bytes, (int)(address.length_bytes - offset),
                   (const char *)address.bytes + offset);
    return count;
}

int sim_dns_resolve(struct sim_dns *dns, rp_time_ns now_ns, struct rp_view caller,
                    struct rp_view *address, char text[SIM_ADDRESS_BYTES_MAX])
{
    size_t colon = sim_address_port_offset(*address);
    if (colon < 2) {
        return RP_ERR_INVALID;
    }
    struct rp_view name = rp_view_make(address->bytes, colon - 1);
    if (is_digits(name)) {
        return address->length_bytes > SIM_ADDRESS_BYTES_MAX ? RP_ERR_INVALID : 0;
    }
    struct rp_view port =
        rp_view_make(address->bytes + colon - 1, address->length_bytes - colon + 1);
    const struct entry *entry = find(dns, name);
    struct rp_view host =
        entry == NULL ? pick_member(dns, now_ns, caller, name) : seen_host(dns, now_ns, entry);
    if (host.length_bytes == 0) {
        return RP_ERR_NOT_FOUND;
    }
    if (host.length_bytes + port.length_bytes > SIM_ADDRESS_BYTES_MAX) {
        return RP_ERR_INVALID;
    }
    rp_view_copy(text, host);
    rp_view_copy(text + host.length_bytes, port);
    *address = rp_view_make(text, host.length_bytes + port.length_bytes);
    return 0;
}
