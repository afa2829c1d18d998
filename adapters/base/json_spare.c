#include "adapters/base/json_spare.h"

#include <pthread.h>
#include <string.h>

/* Short texts are the common ones. Full lists hold about 1 MiB. */
static const size_t lengths_max[JSON_SPARE_LISTS] = {4096, 2048, 4096, 1024, 512};

_Thread_local struct json_spares json_spares;

static pthread_once_t key_once = PTHREAD_ONCE_INIT;
static pthread_key_t key;
static bool has_key;

void json_spares_release(void)
{
    for (size_t list = 0; list < JSON_SPARE_LISTS; list++) {
        for (cJSON *v = json_spares.first[list], *next; v != NULL; v = next) {
            next = v->next;
            free(v);
        }
    }
    json_spares = (struct json_spares){0};
}

static void on_thread_end(void *spares)
{
    (void)spares;
    json_spares_release();
}

static void make_key(void)
{
    has_key = pthread_key_create(&key, on_thread_end) == 0;
}

void json_spares_open(void)
{
    json_spares.open = true;
    if (JSON_SANITIZED)
        return; /* AddressSanitizer must see each node freed */
    pthread_once(&key_once, make_key);
    if (has_key && pthread_setspecific(key, &json_spares) == 0)
        memcpy(json_spares.places, lengths_max, sizeof lengths_max);
}
