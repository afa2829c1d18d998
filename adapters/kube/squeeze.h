/*
 * adapters/kube/squeeze.h — many texts that look alike, kept small: they are compressed with a
 * dictionary that was learned from some of them.
 */
#ifndef COALMINE_KUBE_SQUEEZE_H
#define COALMINE_KUBE_SQUEEZE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Texts that are enough to learn from. */
#define SQUEEZE_SAMPLES 64u

/* What texts of one kind have in common. */
struct squeezer;
struct squeezer *squeezer_new(void); /* NULL when memory is out */
void squeezer_free(struct squeezer *s);

/*
 * Texts change their looks, when a status comes for example. So there is a time to learn again:
 * after as many texts as there are now, then ever more rarely, and whenever new texts shrink much
 * less than earlier ones. Older texts stay readable.
 */
bool squeezer_would_learn(const struct squeezer *s, size_t text_count);
/* From SQUEEZE_SAMPLES texts, one after the other. */
void squeezer_learn(struct squeezer *s, const char *texts, const size_t sizes[SQUEEZE_SAMPLES]);

struct squeezed {
    unsigned char *bytes;
    uint32_t size;
};
/* False when memory is out, it would not become smaller, or nothing was learned yet. */
bool squeeze(struct squeezer *s, const char *text, size_t len, struct squeezed *ret);
/* The text again, NUL-terminated, the caller's to free; NULL when memory is out. */
char *unsqueeze(const struct squeezer *s, const struct squeezed *from);
void squeezed_drop(struct squeezer *s, struct squeezed *squeezed);

#endif
