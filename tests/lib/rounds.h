/* Scales the number of rounds in a test. Sanitizer builds are several times slower, and every round
 * covers the same code. */
#ifndef REPLISIM_TESTS_LIB_ROUNDS_H
#define REPLISIM_TESTS_LIB_ROUNDS_H

#ifdef IS_SANITIZED
#define TEST_ROUNDS(many, few) (1 ? (few) : (many))
#else
#define TEST_ROUNDS(many, few) (many)
#endif

#endif
