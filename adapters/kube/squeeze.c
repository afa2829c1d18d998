#include "adapters/kube/squeeze.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <zdict.h>
#include <zstd.h>


#define LEVEL 3
#define MODEL_BYTES 4096u
#define MODELS_MAX 4u
#define LESS_OFTEN 4u
#define BATCH 256u /* the sizes of so many texts are compared at a time */

/* A squeezed text begins with the number of its model. */
struct model {
    ZSTD_CDict *to; /* large, so only the current model keeps it */
    ZSTD_DDict *from;
    size_t texts; /* that need it */
};

struct squeezer {
    struct model models[MODELS_MAX];
    int current; /* the number of the one for new texts; -1 = none yet */
    size_t squeezed, learn_at;
    size_t since_learning, batch_bytes;
    size_t usual_bytes; /* the largest batch that came right after learning */
    bool fits_badly;    /* the last batch was a quarter larger than that */
};

/* What the library works with: too large for each kind of texts to have its own. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static ZSTD_CCtx *packer;
static ZSTD_DCtx *unpacker;

struct squeezer *squeezer_new(void)
{
    struct squeezer *s = calloc(1, sizeof(*s));

    if (s)
        s->current = -1;
    return s;
}

static void model_forget(struct model *m)
{
    ZSTD_freeCDict(m->to);
    ZSTD_freeDDict(m->from);
    *m = (struct model){0};
}

void squeezer_free(struct squeezer *s)
{
    if (s == NULL)
        return;
    for (size_t i = 0; i < MODELS_MAX; i++)
        model_forget(&s->models[i]);
    free(s);
}

/* ---- learning ---- */

/* The number of one that no text needs; -1 = all are needed. */
static int free_model(const struct squeezer *s)
{
    for (int i = 0; i < (int)MODELS_MAX; i++) {
        if (i != s->current && s->models[i].texts == 0)
            return i;
    }
    return -1;
}

bool squeezer_would_learn(const struct squeezer *s, size_t text_count)
{
    if (text_count < SQUEEZE_SAMPLES || free_model(s) < 0)
        return false;
    return s->current < 0 || s->fits_badly ||
           (s->squeezed >= s->learn_at && s->squeezed >= text_count);
}

/* If learning has not helped, the larger size becomes the usual one. */
static void note_size(struct squeezer *s, size_t size)
{
    s->squeezed++;
    s->batch_bytes += size;
    if (++s->since_learning % BATCH != 0)
        return;
    if (s->since_learning == BATCH && s->batch_bytes > s->usual_bytes)
        s->usual_bytes = s->batch_bytes;
    s->fits_badly = s->batch_bytes > s->usual_bytes + s->usual_bytes / 4;
    s->batch_bytes = 0;
}

void squeezer_learn(struct squeezer *s, const char *texts, const size_t sizes[SQUEEZE_SAMPLES])
{
    int number = free_model(s);
    struct model *m = &s->models[number];
    char learned[MODEL_BYTES];
    size_t len = ZDICT_trainFromBuffer(learned, sizeof(learned), texts, sizes, SQUEEZE_SAMPLES);

    s->learn_at = (s->squeezed + SQUEEZE_SAMPLES) * LESS_OFTEN;
    s->since_learning = s->batch_bytes = 0;
    s->fits_badly = false;
    if (ZDICT_isError(len)) { /* they have too little in common, or they are all the same */
        size_t all = 0;

        for (size_t i = 0; i < SQUEEZE_SAMPLES; i++)
            all += sizes[i];
        len = all < sizeof(learned) ? all : sizeof(learned);
        memcpy(learned, texts + all - len, len);
    }
    model_forget(m);
    m->to = ZSTD_createCDict(learned, len, LEVEL);
    m->from = ZSTD_createDDict(learned, len);
    if (m->to == NULL || m->from == NULL)
        return;
    if (s->current >= 0) {
        ZSTD_freeCDict(s->models[s->current].to);
        s->models[s->current].to = NULL;
    }
    s->current = number;
}

/* ---- there and back ---- */

/* Returns the size, or 0 when that cannot be done. */
static size_t pack(const struct model *m, const char *text, size_t len, unsigned char *to)
{
    size_t size;

    pthread_mutex_lock(&lock);
    if (packer == NULL) {
        packer = ZSTD_createCCtx();
        if (packer != NULL)
            (void)ZSTD_CCtx_setParameter(packer, ZSTD_c_dictIDFlag, 0);
    }
    if (packer == NULL || ZSTD_isError(ZSTD_CCtx_refCDict(packer, m->to)))
        size = 0;
    else
        size = ZSTD_compress2(packer, to, len, text, len);
    pthread_mutex_unlock(&lock);
    return ZSTD_isError(size) ? 0 : size;
}

bool squeeze(struct squeezer *s, const char *text, size_t len, struct squeezed *ret)
{
    unsigned char near[4096], *buffer = near, *bytes;
    size_t size;

    if (s->current < 0 || len == 0 || len >= UINT32_MAX)
        return false;
    if (len > sizeof(near))
        buffer = malloc(len);
    size = buffer ? pack(&s->models[s->current], text, len, buffer) : 0;
    bytes = size > 0 ? malloc(size + 1) : NULL;
    if (bytes) {
        bytes[0] = (unsigned char)s->current;
        memcpy(bytes + 1, buffer, size);
        *ret = (struct squeezed){bytes, (uint32_t)size + 1};
        s->models[s->current].texts++;
        note_size(s, size);
    }
    if (buffer != near)
        free(buffer);
    return bytes != NULL;
}

char *unsqueeze(const struct squeezer *s, const struct squeezed *from)
{
    const unsigned char *frame = from->bytes + 1;
    unsigned long long len = ZSTD_getFrameContentSize(frame, from->size - 1);
    char *text = len < UINT32_MAX ? malloc((size_t)len + 1) : NULL;
    size_t got = 0;

    if (text == NULL)
        return NULL;
    pthread_mutex_lock(&lock);
    unpacker = unpacker ? unpacker : ZSTD_createDCtx();
    if (unpacker)
        got = ZSTD_decompress_usingDDict(unpacker, text, (size_t)len, frame, from->size - 1,
                                         s->models[from->bytes[0]].from);
    pthread_mutex_unlock(&lock);
    if (got != len) {
        free(text);
        return NULL;
    }
    text[len] = '\0';
    return text;
}

void squeezed_drop(struct squeezer *s, struct squeezed *squeezed)
{
    if (squeezed->bytes == NULL)
        return;
    s->models[squeezed->bytes[0]].texts--;
    free(squeezed->bytes);
    *squeezed = (struct squeezed){0};
}
