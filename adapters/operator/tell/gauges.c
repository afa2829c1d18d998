#include "adapters/operator/tell/gauges.h"

#include <assert.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "engine/hash.h"
#include "engine/text.h"

static const double bounds[] = {.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10};
#define BOUND_COUNT (sizeof(bounds) / sizeof(bounds[0]))
_Static_assert(BOUND_COUNT == HISTOGRAM_BOUNDS, "see gauges.h");

struct family {
    const char *name, *type, *help;
};

/* One series. A Canary has half a dozen, so the labels' names are stored only for the family. */
struct series {
    double value;   /* the sum, if this is a histogram */
    uint8_t family; /* its index in `families` */
    char labels[];  /* see add_values(); a histogram's buckets follow */
};
#define BUCKETS_SIZE ((BOUND_COUNT + 1) * sizeof(uint32_t))

static const struct family families[] = {
    {"flagger_canary_total", "gauge", "Canaries known, by namespace"},
    {"flagger_canary_status", "gauge",
     "Last result of a canary: 0 running, 1 successful, 2 failed"},
    {"flagger_canary_weight", "gauge", "Share of the traffic that a workload gets, in percent"},
    {"flagger_canary_metric_analysis", "gauge", "Last value of a metric check"},
    {"flagger_canary_duration_seconds", "histogram", "Time spent in one tick of an analysis"},
    {"flagger_canary_successes_total", "counter", "Finished promotions"},
    {"flagger_canary_failures_total", "counter", "Failed rollouts"},
    {"coalmine_canary_metric_bound", "gauge",
     "Bound of a metric check, in the unit of flagger_canary_metric_analysis"},
};

#define FAMILY_COUNT (sizeof(families) / sizeof(families[0]))
_Static_assert(FAMILY_COUNT == REGISTRY_FAMILIES, "see gauges.h");

static uint8_t family_of(const char *name)
{
    size_t i = 0;

    while (i < FAMILY_COUNT && strcmp(families[i].name, name) != 0)
        i++;
    assert(i < FAMILY_COUNT && "a family of this file");
    return (uint8_t)i;
}

static void add_label_value(struct strbuf *b, const char *s)
{
    for (;;) {
        size_t plain = strcspn(s, "\\\"\n");

        strbuf_add(b, s, plain);
        s += plain;
        if (*s == '\0')
            return;
        strbuf_addc(b, '\\');
        strbuf_addc(b, *s == '\n' ? 'n' : *s);
        s++;
    }
}

void labels_text(struct strbuf *b, const struct label *labels, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        strbuf_adds(b, i ? "," : "");
        strbuf_adds(b, labels[i].name);
        strbuf_adds(b, "=\"");
        add_label_value(b, labels[i].value);
        strbuf_addc(b, '"');
    }
}

/* Append the labels' escaped values, each followed by a newline. */
static void add_values(struct strbuf *b, const struct label *labels, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        add_label_value(b, labels[i].value);
        strbuf_addc(b, '\n');
    }
}

/* ---- the hash index of the series: a slot holds a series' number from 1, or 0 ---- */

static uint64_t hash_of(uint8_t family, const char *labels)
{
    return fnv1a_64_text(FNV1A_64_INIT + family, labels);
}

static struct series *index_find(const struct registry *r, uint8_t family, const char *labels)
{
    if (r->slot_count == 0)
        return NULL;
    for (size_t at = (size_t)hash_of(family, labels) & (r->slot_count - 1); r->slots[at];
         at = (at + 1) & (r->slot_count - 1)) {
        struct series *s = r->items[r->slots[at] - 1];

        if (s->family == family && strcmp(s->labels, labels) == 0)
            return s;
    }
    return NULL;
}

static void index_put(struct registry *r, size_t number)
{
    const struct series *s = r->items[number - 1];
    size_t at = (size_t)hash_of(s->family, s->labels) & (r->slot_count - 1);

    while (r->slots[at])
        at = (at + 1) & (r->slot_count - 1);
    r->slots[at] = (uint32_t)number;
}

static void index_all(struct registry *r)
{
    memset(r->slots, 0, r->slot_count * sizeof(*r->slots));
    for (size_t n = 1; n <= r->count; n++)
        index_put(r, n);
}

/* Make room for one more series. Half of the slots stay empty. */
static bool reserve(struct registry *r)
{
    size_t cap = r->cap ? r->cap * 2 : 16;
    struct series **items;
    uint32_t *slots;

    if (r->count < r->cap)
        return true;
    items = realloc(r->items, cap * sizeof(struct series *));
    if (items == NULL)
        return false;
    r->items = items;
    slots = realloc(r->slots, cap * 2 * sizeof(*slots));
    if (slots == NULL)
        return false;
    r->slots = slots;
    r->slot_count = cap * 2;
    r->cap = cap;
    index_all(r);
    return true;
}

static bool is_histogram(uint8_t family)
{
    return strcmp(families[family].type, "histogram") == 0;
}

/* Compute the size of a series without buckets, rounded up so that buckets can follow. */
static size_t series_size(size_t labels_len)
{
    const size_t word = sizeof(double);

    return (offsetof(struct series, labels) + labels_len + word) / word * word;
}

/* Find a histogram's BOUND_COUNT + 1 counts, which are not cumulative. */
static uint32_t *buckets_of(struct series *s)
{
    return (void *)((char *)s + series_size(strlen(s->labels)));
}

static struct series *series_new(uint8_t family, const struct strbuf *labels)
{
    struct series *s =
        calloc(1, series_size(labels->len) + (is_histogram(family) ? BUCKETS_SIZE : 0));

    if (s == NULL)
        return NULL;
    s->family = family;
    memcpy(s->labels, strbuf_str(labels), labels->len + 1);
    return s;
}

static struct series *series_of(struct registry *r, const char *name, const struct label *labels,
                                size_t count)
{
    uint8_t family = family_of(name);
    struct strbuf text = STRBUF_INIT;
    struct series *s;

    add_values(&text, labels, count);
    s = index_find(r, family, strbuf_str(&text));
    if (s == NULL && !text.failed && reserve(r)) {
        assert(count <= REGISTRY_LABELS_MAX);
        for (size_t i = 0; i < count; i++)
            r->label_names[family][i] = labels[i].name;
        s = series_new(family, &text);
        if (s != NULL) {
            r->items[r->count++] = s;
            index_put(r, r->count);
        }
    }
    strbuf_release(&text);
    return s;
}

void registry_release(struct registry *r)
{
    for (size_t i = 0; i < r->count; i++)
        free(r->items[i]);
    free(r->items);
    free(r->slots);
    memset(r, 0, sizeof(*r));
}

void registry_set(struct registry *r, const char *family, const struct label *labels, size_t count,
                  double value)
{
    struct series *s = series_of(r, family, labels, count);

    if (s)
        s->value = value;
}

void registry_add(struct registry *r, const char *family, const struct label *labels, size_t count,
                  double value)
{
    struct series *s = series_of(r, family, labels, count);

    if (s)
        s->value += value;
}

static size_t bucket_of(double seconds)
{
    size_t i = 0;

    while (i < BOUND_COUNT && seconds > bounds[i])
        i++;
    return i;
}

void registry_observe(struct registry *r, const char *family, const struct label *labels,
                      size_t count, double seconds)
{
    struct series *s = series_of(r, family, labels, count);

    if (s == NULL)
        return;
    assert(is_histogram(s->family));
    buckets_of(s)[bucket_of(seconds)]++;
    s->value += seconds;
}

bool registry_has(const struct registry *r, const char *family, const struct label *labels,
                  size_t count)
{
    struct strbuf text = STRBUF_INIT;
    bool has;

    add_values(&text, labels, count);
    has = index_find(r, family_of(family), strbuf_str(&text)) != NULL;
    strbuf_release(&text);
    return has;
}

void registry_forget(struct registry *r, const char *family, const struct label *labels,
                     size_t count)
{
    uint8_t f = family_of(family);
    struct strbuf text = STRBUF_INIT;
    size_t kept = 0;

    add_values(&text, labels, count);
    for (size_t i = 0; i < r->count; i++) {
        struct series *s = r->items[i];

        if (s->family != f || strncmp(s->labels, strbuf_str(&text), text.len) != 0) {
            r->items[kept++] = s;
            continue;
        }
        free(s);
        for (struct registry_reader *reader = r->readers; reader; reader = reader->next)
            reader->overtook += i < reader->at;
    }
    for (struct registry_reader *reader = r->readers; reader; reader = reader->next) {
        reader->at -= reader->overtook;
        reader->overtook = 0;
    }
    if (kept < r->count) {
        r->count = kept;
        index_all(r);
    }
    strbuf_release(&text);
}

static void add_number(struct strbuf *out, double value)
{
    char buffer[64];
    struct text t;

    text_init(&t, buffer, sizeof(buffer));
    text_add_float(&t, value);
    strbuf_adds(out, buffer);
}

void histogram_add(struct histogram *h, double seconds)
{
    h->buckets[bucket_of(seconds)]++;
    h->sum += seconds;
}

void histogram_write(const struct histogram *h, const char *name, const char *help,
                     struct strbuf *out)
{
    uint64_t total = 0;

    strbuf_addf(out, "# HELP %s %s\n# TYPE %s histogram\n", name, help, name);
    for (size_t i = 0; i <= BOUND_COUNT; i++) {
        total += h->buckets[i];
        strbuf_addf(out, "%s_bucket{le=\"", name);
        if (i < BOUND_COUNT)
            add_number(out, bounds[i]);
        else
            strbuf_adds(out, "+Inf");
        strbuf_addf(out, "\"} %llu\n", (unsigned long long)total);
    }
    strbuf_addf(out, "%s_sum %.3f\n%s_count %llu\n", name, h->sum, name, (unsigned long long)total);
}

/* Append a sample's name, with this suffix, and its labels, without the closing brace. */
static void begin_sample(const struct registry *r, const struct series *s, const char *suffix,
                         struct strbuf *out)
{
    const char *const *name = r->label_names[s->family];

    strbuf_addf(out, "%s%s{", families[s->family].name, suffix);
    for (const char *at = s->labels, *end; (end = strchr(at, '\n')) != NULL; at = end + 1)
        strbuf_addf(out, "%s%s=\"%.*s\"", at == s->labels ? "" : ",", *name++, (int)(end - at), at);
}

static void write_value(const struct registry *r, const struct series *s, const char *suffix,
                        struct strbuf *out)
{
    begin_sample(r, s, suffix, out);
    strbuf_adds(out, "} ");
    add_number(out, s->value);
    strbuf_addc(out, '\n');
}

static void write_histogram(const struct registry *r, struct series *s, struct strbuf *out)
{
    uint64_t total = 0;

    for (size_t i = 0; i <= BOUND_COUNT; i++) {
        total += buckets_of(s)[i];
        begin_sample(r, s, "_bucket", out);
        strbuf_adds(out, ",le=\"");
        if (i < BOUND_COUNT)
            add_number(out, bounds[i]);
        else
            strbuf_adds(out, "+Inf");
        strbuf_addf(out, "\"} %llu\n", (unsigned long long)total);
    }
    write_value(r, s, "_sum", out);
    begin_sample(r, s, "_count", out);
    strbuf_addf(out, "} %llu\n", (unsigned long long)total);
}

void registry_reader_init(struct registry_reader *reader, struct registry *r)
{
    *reader = (struct registry_reader){.registry = r, .next = r->readers};
    r->readers = reader;
}

void registry_reader_release(struct registry_reader *reader)
{
    struct registry_reader **at = &reader->registry->readers;

    while (*at != reader)
        at = &(*at)->next;
    *at = reader->next;
}

bool registry_read(struct registry_reader *reader, struct strbuf *out, size_t enough)
{
    const struct registry *r = reader->registry;

    for (; reader->family < FAMILY_COUNT; reader->family++) {
        const struct family *f = &families[reader->family];

        for (; reader->at < r->count; reader->at++) {
            struct series *s = r->items[reader->at];

            if (s->family != reader->family)
                continue;
            if (out->len >= enough)
                return true;
            if (!reader->is_headed)
                strbuf_addf(out, "# HELP %s %s\n# TYPE %s %s\n", f->name, f->help, f->name,
                            f->type);
            reader->is_headed = true;
            if (is_histogram(s->family))
                write_histogram(r, s, out);
            else
                write_value(r, s, "", out);
        }
        reader->at = 0;
        reader->is_headed = false;
    }
    return false;
}
