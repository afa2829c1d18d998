#include "adapters/base/json_blocks.h"

#include <pthread.h>

/* Of each class. AddressSanitizer must see every free, to find a use after it. */
constexpr unsigned KEPT_MAX = HAS_ASAN ? 0 : 512;

thread_local struct json_blocks json_blocks;
static thread_local bool is_open;

static pthread_key_t exit_key;
static bool has_exit_key;

void json_blocks_release(void)
{
    for (unsigned size_class = 0; size_class < JSON_BLOCK_CLASSES; size_class++) {
        for (cJSON *v = json_blocks.first[size_class], *next; v; v = next) {
            next = v->next;
            free(v);
        }
    }
    json_blocks = (struct json_blocks){};
    is_open = false;
}

static void on_thread_exit([[maybe_unused]] void *blocks)
{
    json_blocks_release();
}

static void create_exit_key(void)
{
    has_exit_key = pthread_key_create(&exit_key, on_thread_exit) == 0;
}

/* Let this thread keep blocks, if they will be freed when it ends. */
static void open_lists(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;

    is_open = true;
    pthread_once(&once, create_exit_key);
    if (!has_exit_key || pthread_setspecific(exit_key, &json_blocks) != 0)
        return;
    for (unsigned size_class = 0; size_class < JSON_BLOCK_CLASSES; size_class++)
        json_blocks.room[size_class] = KEPT_MAX;
}

void json_block_overflow(cJSON *v)
{
    if (!is_open)
        open_lists();
    free(v);
}
