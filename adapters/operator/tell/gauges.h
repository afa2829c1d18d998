/* adapters/operator/tell/gauges.h — the series that /metrics shows, by family and labels. */
#ifndef COALMINE_OPERATOR_GAUGES_H
#define COALMINE_OPERATOR_GAUGES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/base/strbuf.h"

enum { REGISTRY_FAMILIES = 8, REGISTRY_LABELS_MAX = 4 };

struct series;
struct registry {
    struct registry_reader *readers;
    struct series **items;
    size_t count, cap;
    uint32_t *slots; /* a hash index into `items` */
    size_t slot_count;
    const char *label_names[REGISTRY_FAMILIES][REGISTRY_LABELS_MAX];
};
/* A label of a series. All series of a family have the same names, which must be literals. */
struct label {
    const char *name, *value;
};

/* Append the labels to `b`, as in `name="x",namespace="y"`. */
void labels_text(struct strbuf *b, const struct label *labels, size_t count);

void registry_release(struct registry *r);
void registry_set(struct registry *r, const char *family, const struct label *labels, size_t count,
                  double value);
void registry_add(struct registry *r, const char *family, const struct label *labels, size_t count,
                  double value);
bool registry_has(const struct registry *r, const char *family, const struct label *labels,
                  size_t count);
/* Add to a histogram with Prometheus' default buckets. */
void registry_observe(struct registry *r, const char *family, const struct label *labels,
                      size_t count, double seconds);
/* Remove every series of `family` whose labels begin with these. */
void registry_forget(struct registry *r, const char *family, const struct label *labels,
                     size_t count);

/*
 * Reads the series as text in pieces, while other tasks may change them. A series that exists
 * throughout is read exactly once.
 */
struct registry_reader {
    struct registry *registry;
    struct registry_reader *next; /* of the same registry */
    uint8_t family;
    bool is_headed; /* the header of this family is written */
    /*
     * `at` is the index of the next series. registry_forget() counts in `overtook` the series that
     * it removes before that index.
     */
    size_t at, overtook;
};
void registry_reader_init(struct registry_reader *reader, struct registry *r);
/* Append the next series to `out` until it is `enough` long. Returns false at the end. */
bool registry_read(struct registry_reader *reader, struct strbuf *out, size_t enough);
void registry_reader_release(struct registry_reader *reader);

/* A histogram without labels, with the same buckets. */
enum { HISTOGRAM_BOUNDS = 11 };
struct histogram {
    uint64_t buckets[HISTOGRAM_BOUNDS + 1]; /* not cumulative */
    double sum;
};
void histogram_add(struct histogram *h, double seconds);
void histogram_write(const struct histogram *h, const char *name, const char *help,
                     struct strbuf *out);

#endif
