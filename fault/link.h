/* The link faults that are described by one number. Scenarios, random faults and the simulated network follow this
 * table; sim/ports/net/ carries the faults out. Latency, jitter, loss and bandwidth modify defaults of the network, and are
 * declared in sim/ports/net/net.h. */
#ifndef REPLISIM_FAULT_LINK_H
#define REPLISIM_FAULT_LINK_H

/* X(name, key, kind of value, member, low, high, about). The kind is CHANCE or DURATION, and zero disables the fault.
 * Random faults draw from low to high, in 1024ths or in milliseconds. Append only: random faults use row numbers. */
#define FAULT_LINK_TABLE(X)                                                                        \
    X(RESET, "reset", CHANCE, reset, 1, 40, "a packet resets its connection at both ends")         \
    X(CORRUPT, "corrupt", CHANCE, corrupt, 1, 20,                                                  \
      "a bit of a packet flips, and the checksum of TCP misses it")                                \
    X(DUPLICATE, "duplicate", CHANCE, duplicate, 50, 500, "a consensus message arrives twice")     \
    X(REORDER, "reorder", CHANCE, reorder, 50, 500, "a consensus message is overtaken")

#endif
