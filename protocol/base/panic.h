/* Bugs of our own end the process; bytes from outside never do. On in every build. */
#ifndef REPLISIM_PROTOCOL_BASE_PANIC_H
#define REPLISIM_PROTOCOL_BASE_PANIC_H

/* Ends the message when the system's latest refusal was of memory. */
#define RP_PANIC_NO_MEMORY " (the system had no more memory)"

/* Prints the place and the fact to standard error and aborts. */
_Noreturn void rp_panic(const char *file, int line, const char *fact);

#define RP_ASSERT(fact) ((fact) ? (void)0 : rp_panic(__FILE__, __LINE__, #fact))

#endif
