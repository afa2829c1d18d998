/*
 * adapters/base/json_spare.h — freed nodes of JSON trees, kept for the next tree.
 *
 * The operator builds and frees trees of hundreds of nodes all the time, and glibc keeps only seven
 * freed blocks of a size at hand. So each thread keeps more of them, in one list for each size.
 * Every spare is a block of malloc's, which free() and cJSON_Delete() may get as well.
 * Builds with AddressSanitizer keep none, so they find the use of a freed node; valgrind does not.
 */
#ifndef COALMINE_BASE_JSON_SPARE_H
#define COALMINE_BASE_JSON_SPARE_H

#include <stdlib.h>

#include "adapters/base/json.h"

#if defined(__SANITIZE_ADDRESS__)
#define JSON_SANITIZED 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
#define JSON_SANITIZED 1
#endif
#endif
#ifndef JSON_SANITIZED
#define JSON_SANITIZED 0
#endif

/* List 0 has bare nodes. The others have 8, 24, 40 or 56 bytes behind the node: glibc's sizes. */
enum { JSON_SPARE_LISTS = 5, JSON_SPARE_ROOM_MAX = 56 };

struct json_spares {
    cJSON *first[JSON_SPARE_LISTS];  /* linked by `next` */
    size_t places[JSON_SPARE_LISTS]; /* for more spares */
    bool open;
};
extern _Thread_local struct json_spares json_spares;

/* Free the spares of this thread. The end of a thread does that too. */
void json_spares_release(void);
/* Let this thread keep spares from now on. */
void json_spares_open(void);

static inline size_t json_spare_list(size_t room)
{
    return room == 0 ? 0 : (room + 7) / 16 + 1;
}

/* Memory for a node and `room` bytes behind it; NULL when there is none. */
static inline cJSON *json_spare_take(size_t room)
{
    size_t list = json_spare_list(room);
    cJSON *v;

    if (JSON_SANITIZED || room > JSON_SPARE_ROOM_MAX)
        return malloc(sizeof(cJSON) + room);
    v = json_spares.first[list];
    if (v == NULL)
        return malloc(sizeof(cJSON) + (list == 0 ? 0 : list * 16 - 8));
    json_spares.first[list] = v->next;
    json_spares.places[list]++;
    return v;
}

/* Keep or free `v`. `room` is at most what json_spare_take() was asked for. */
static inline void json_spare_put(cJSON *v, size_t room)
{
    size_t list = json_spare_list(room);

    if (room > JSON_SPARE_ROOM_MAX || json_spares.places[list] == 0) {
        free(v);
        if (!json_spares.open)
            json_spares_open();
        return;
    }
    v->next = json_spares.first[list];
    json_spares.first[list] = v;
    json_spares.places[list]--;
}

#endif
