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

/* One requirement of a selector: an entry of matchLabels or matchExpressions. */
struct label_term {
    const char *key;
    const struct node *values; /* one value or a list; NULL = the label only has to exist */
    bool is_negated;
};

struct label_selector label_selector_of(const struct node *selector);
size_t label_term_count(struct label_selector s);
struct label_term label_term_at(struct label_selector s, size_t index);
/* Return the term's value at `index`, or NULL after the last value. */
const char *label_term_value(struct label_term t, size_t index);
/* Does a label with this value satisfy the term? `value` is NULL if the label is absent. */
bool label_term_holds(struct label_term t, const char *value);

/* Do the labels satisfy every term of the selector? An empty selector matches all labels. */
bool label_selector_matches(struct label_selector s, const struct node *labels);
bool labels_include(const struct node *labels, const struct node *wanted);
/* Does a Service's selector match a pod with these labels? An empty selector matches no pod. */
bool service_selects(const struct node *selector, const struct node *labels);

/*
 * Is `key` app, name or app.kubernetes.io/name? By default, the primary's pods get a different
 * value for the first of these labels that they have.
 */
bool is_version_label(const char *key);
/* Return the first of app, name and app.kubernetes.io/name that `labels` has, or NULL. */
const char *version_label_of(const struct node *labels);

#endif
