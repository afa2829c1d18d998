/* adapters/store/undo.h — what a failed allocation does to SQLite and to an open store. */
#ifndef COALMINE_STORE_UNDO_H
#define COALMINE_STORE_UNDO_H

/* Report SQLite's failed allocations like our own. Call this before SQLite is used. */
void store_check_allocations(void);

/* Undo what a `struct store` has not committed, for a process that is about to end. */
void store_undo(void *store);

#endif
