/* Doubly linked lists of structs with the members `previous` and `next`. `first` and `last` are the
 * pointers that hold the list. Arguments are evaluated more than once. */
#ifndef REPLISIM_PROTOCOL_BASE_LIST_H
#define REPLISIM_PROTOCOL_BASE_LIST_H

#include <stddef.h>

/* Adds an item at the front of a list that has no `last` pointer. */
#define RP_LIST_ADD(first, item)                                                                   \
    do {                                                                                           \
        (item)->previous = NULL;                                                                   \
        (item)->next = (first);                                                                    \
        if ((item)->next != NULL) {                                                                \
            (item)->next->previous = (item);                                                       \
        }                                                                                          \
        (first) = (item);                                                                          \
    } while (0)

#define RP_LIST_REMOVE(first, item)                                                                \
    do {                                                                                           \
        *((item)->previous == NULL ? &(first) : &(item)->previous->next) = (item)->next;           \
        if ((item)->next != NULL) {                                                                \
            (item)->next->previous = (item)->previous;                                             \
        }                                                                                          \
    } while (0)

/* Inserts the item after `before`, or at the front if `before` is NULL. */
#define RP_QUEUE_INSERT(first, last, before, item)                                                 \
    do {                                                                                           \
        (item)->next = (before) == NULL ? (first) : (before)->next;                                \
        (item)->previous = (before);                                                               \
        *((item)->previous == NULL ? &(first) : &(item)->previous->next) = (item);                 \
        *((item)->next == NULL ? &(last) : &(item)->next->previous) = (item);                      \
    } while (0)

#define RP_QUEUE_APPEND(first, last, item) RP_QUEUE_INSERT(first, last, last, item)

#define RP_QUEUE_REMOVE(first, last, item)                                                         \
    do {                                                                                           \
        *((item)->previous == NULL ? &(first) : &(item)->previous->next) = (item)->next;           \
        *((item)->next == NULL ? &(last) : &(item)->next->previous) = (item)->previous;            \
    } while (0)

#endif
