/* adapters/flight/flight_file.h — the file of a flight record: told from others, made, read.
 * Private to adapters/flight. */
#ifndef COALMINE_FLIGHT_FLIGHT_FILE_H
#define COALMINE_FLIGHT_FLIGHT_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <sqlite3.h>

#define FLIGHT_BUSY_MS 5000

/* Write "PATH: WHY" to `reterr`, and return `code`. If `why` is NULL, use SQLite's last error. */
int flight_fail(sqlite3 *db, int code, const char *path, const char *why, char *reterr,
                size_t reterr_size);
/*
 * Check whether `db` is a flight record. Returns 0 if it is, 1 if it is empty, or -Exxx with the
 * reason in `reterr`.
 */
int flight_look(sqlite3 *db, const char *path, char *reterr, size_t reterr_size);
/* Create the tables of a flight record in an empty database. Returns 0 or -EIO. */
int flight_create(sqlite3 *db, const char *path, char *reterr, size_t reterr_size);
/* Add the parts of the schema that files of earlier Coalmine versions lack. Returns 0 or -EIO. */
int flight_complete(sqlite3 *db, const char *path, char *reterr, size_t reterr_size);
/*
 * Create the file with mode 0600, unless it exists. Returns false only if the disk or quota is
 * full.
 */
bool flight_make_private(const char *path);

#endif
