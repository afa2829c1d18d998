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

/* NULL when memory is out, or the file has no such tables. */
struct sealer *sealer_new(struct sqlite3 *db);
void sealer_free(struct sealer *s); /* NULL is fine */
/*
 * The seal of a row as it stands in the file, upon `before` ("" for the first). 1, 0 when there is
 * no such row, or -EIO.
 */
int seal_row(struct sealer *s, enum chain chain, int64_t row, const char *before,
             char out[SEAL_SIZE]);

/* ---- writing ---- */

/* Seal the next row of a chain, in the transaction that wrote it. */
bool sealer_add(struct sealer *s, enum chain chain, int64_t row);
/* All of the transaction has been sealed: write where the chains end. */
bool sealer_commit(struct sealer *s);
/* A transaction has begun: go on from what stands in the file. False when that cannot be read. */
bool sealer_restore(struct sealer *s);
/* The rows up to this one go. */
bool sealer_trim(struct sealer *s, enum chain chain, int64_t row);

/* ---- verifying ---- */

struct seal_report {
    uint64_t ticks;    /* sealed ones */
    uint64_t unsealed; /* of releases that made no seals */
    uint64_t broken;   /* places that are not as they were written */
    int64_t last;      /* the last sealed tick, and its seal */
    char seal[SEAL_SIZE];
};
/* One broken place, in words: "tick 14 is missing". */
typedef void seal_on_broken(void *ctx, const char *what);
/* Look at the whole file. 0, or -EIO with the reason. */
int seals_verify(struct sqlite3 *db, seal_on_broken *on_broken, void *ctx,
                 struct seal_report *ret_report, char *reterr, size_t reterr_size);

#endif
