/*
 * adapters/flight/seal.h — the seals of a flight record: SHA-256 over a row, what it refers to, and
 * the seal of the row before it, so that no row is changed, taken out or put in unseen.
 *
 * They show accidents and careless edits. Who can write the file can also seal it anew; the last
 * seal, written down elsewhere, shows that as well.
 */
#ifndef COALMINE_FLIGHT_SEAL_H
#define COALMINE_FLIGHT_SEAL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SEAL_SIZE 65 /* hexadecimal digits and the NUL */

struct sqlite3;
struct sealer;
enum chain { CHAIN_TICKS, CHAIN_ASIDES, CHAIN_PROCESSES, CHAIN_COUNT };

/*
 * Create a sealer, which adds the rows of the flight record `db` to hash chains. Returns NULL if
 * memory runs out, or if the file lacks the tables.
 */
struct sealer *sealer_new(struct sqlite3 *db);
void sealer_free(struct sealer *s); /* NULL is fine */
/*
 * Compute a row's seal: a SHA-256 of the previous seal `before` ("" for the first row) and the row
 * as it is in the file. Returns 1 on success, 0 if there is no such row, or -EIO.
 */
int seal_row(struct sealer *s, enum chain chain, int64_t row, const char *before,
             char out[SEAL_SIZE]);

/* ---- writing ---- */

/*
 * Append `row` to a hash chain, by computing and storing its hash. Call it in the transaction that
 * wrote the row. Returns false on failure.
 */
bool sealer_add(struct sealer *s, enum chain chain, int64_t row);
/*
 * Store the last row number and hash of each hash chain that has grown. Call it once all rows of
 * the transaction have been added to their chains. Returns false on a database error.
 */
bool sealer_commit(struct sealer *s);
/*
 * Reload each hash chain's last row number and hash from the file. Call it when a transaction has
 * begun. Returns false on a database error.
 */
bool sealer_restore(struct sealer *s);
/*
 * Delete a chain's seals up to and including `row`. The last of them is kept as the chain's base,
 * from which verification starts. Returns false on a database error.
 */
bool sealer_trim(struct sealer *s, enum chain chain, int64_t row);

/* ---- verifying ---- */

struct seal_report {
    uint64_t ticks;    /* sealed ones */
    uint64_t unsealed; /* of releases that made no seals */
    uint64_t broken;   /* places that are not as they were written */
    int64_t last;      /* the last sealed tick, and its seal */
    char seal[SEAL_SIZE];
};
/* The callback that gets a description of each broken place, such as "tick 14 is missing". */
typedef void seal_on_broken(void *ctx, const char *what);
/*
 * Check a flight record for damage, and for changed, missing or added rows. Call `on_broken` for
 * each problem. Returns 0 if the check ran, whatever it found, or -EIO with the reason in `reterr`.
 */
int seals_verify(struct sqlite3 *db, seal_on_broken *on_broken, void *ctx,
                 struct seal_report *ret_report, char *reterr, size_t reterr_size);

#endif
