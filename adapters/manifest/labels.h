/*
 * adapters/manifest/labels.h — labels and label selectors in the user's files.
 *
 * Every node may be NULL or of the wrong kind, and then counts as empty.
 */
#ifndef COALMINE_MANIFEST_LABELS_H
#define COALMINE_MANIFEST_LABELS_H

#include "adapters/yaml/node.h"

struct label_selector {
    const struct node *labels, *expressions; /* matchLabels and matchExpressions */
};

/* One demand of a selector. */
struct label_term {
    const char *key;
    const struct node *values; /* one value or a list; NULL = the label only has to exist */
    bool is_negated;
};

struct label_selector label_selector_of(const struct node *selector);
size_t label_term_count(struct label_selector s);
struct label_term label_term_at(struct label_selector s, size_t index);
/* NULL after the last value. */
const char *label_term_value(struct label_term t, size_t index);
/* `value` is NULL if the label is absent. */
bool label_term_holds(struct label_term t, const char *value);

/* An empty selector matches all labels. */
bool label_selector_matches(struct label_selector s, const struct node *labels);
bool labels_include(const struct node *labels, const struct node *wanted);
/* A Service with an empty selector selects no pod. */
bool service_selects(const struct node *selector, const struct node *labels);

/* By default, the primary's pods get another value for the first of three well-known labels. */
bool is_version_label(const char *key);
/* The key of that label among `labels`, or NULL. */
const char *version_label_of(const struct node *labels);

#endif
