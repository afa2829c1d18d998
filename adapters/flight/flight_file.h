/* adapters/flight/flight_file.h — the file of a flight record: told from others, made, read.
 * Private to adapters/flight. */
#ifndef COALMINE_FLIGHT_FLIGHT_FILE_H
#define COALMINE_FLIGHT_FLIGHT_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <sqlite3.h>

#define FLIGHT_BUSY_MS 5000

/* `code`, with the reason: `why`, or what SQLite says. */
int flight_fail(sqlite3 *db, int code, const char *path, const char *why, char *reterr,
                size_t reterr_size);
/* Nothing (1), or ours (0), or -Exxx. */
int flight_look(sqlite3 *db, const char *path, char *reterr, size_t reterr_size);
/* The tables of an empty file. */
int flight_create(sqlite3 *db, const char *path, char *reterr, size_t reterr_size);
/* What files of earlier releases lack. */
int flight_complete(sqlite3 *db, const char *path, char *reterr, size_t reterr_size);
/* False if the disk is full. */
bool flight_make_private(const char *path);

#endif
