#include "protocol/uv/ports/address.h"

#include <stdlib.h>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"

static bool copy_text(struct rp_view text, char *target, size_t target_bytes)
{
    if (text.length_bytes >= target_bytes || rp_view_has_byte(text, 0)) {
        return false;
    }
    rp_view_copy(target, text);
    target[text.length_bytes] = 0;
    return true;
}

static bool parse_port(struct rp_view text, struct real_address *address, int *port_out)
{
    if (text.length_bytes == 0 || !copy_text(text, address->port, sizeof address->port) ||
        strspn(address->port, "0123456789") != text.length_bytes) {
        return false;
    }
    *port_out = atoi(address->port); /* five digits at most */
    return *port_out <= 65535;
}

/* An IPv6 address contains colons, so it is enclosed in brackets. */
static bool parse_host(struct rp_view text, struct real_address *address)
{
    bool is_bracketed =
        text.length_bytes >= 2 && text.bytes[0] == '[' && text.bytes[text.length_bytes - 1] == ']';
    if (is_bracketed) {
        text = rp_view_make(text.bytes + 1, text.length_bytes - 2);
    }
    return copy_text(text, address->host, sizeof address->host) &&
           (strchr(address->host, ':') != NULL) == is_bracketed;
}

int real_address_parse(struct rp_view text, struct real_address *address_out)
{
    size_t colon = text.length_bytes;
    int port = 0;
    memset(address_out, 0, sizeof *address_out);
    while (colon > 0 && text.bytes[colon - 1] != ':') {
        colon -= 1;
    }
    if (colon == 0 || !parse_port(rp_view_skip(text, colon), address_out, &port) ||
        !parse_host(rp_view_make(text.bytes, colon - 1), address_out)) {
        return RP_ERR_INVALID;
    }
    const char *host = address_out->host[0] == 0 ? "::" : address_out->host;
    address_out->is_numeric =
        uv_ip4_addr(host, port, (struct sockaddr_in *)&address_out->socket) == 0 ||
        uv_ip6_addr(host, port, (struct sockaddr_in6 *)&address_out->socket) == 0;
    return address_out->is_numeric || strchr(host, ':') == NULL ? 0 : RP_ERR_INVALID;
}
