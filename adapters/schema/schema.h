/*
 * adapters/schema/schema.h — OpenAPI v3 structural schemas, as resource definitions have them.
 *
 * This folder decides what breaks a schema. Its two callers put that into words: `coalmine check`
 * for people, and the simulated cluster as an API server would.
 *
 * A compiled schema belongs to one thread, because its patterns remember what they have accepted.
 */
#ifndef COALMINE_SCHEMA_SCHEMA_H
#define COALMINE_SCHEMA_SCHEMA_H

#include "adapters/yaml/node.h"

enum { SCHEMA_DEPTH_MAX = 64, SCHEMA_LIST_KEYS_MAX = 4 };

enum schema_type {
    SCHEMA_ANY,
    SCHEMA_OBJECT,
    SCHEMA_LIST,
    SCHEMA_STRING,
    SCHEMA_INTEGER,
    SCHEMA_NUMBER,
    SCHEMA_BOOLEAN,
    SCHEMA_INT_OR_STRING,
    SCHEMA_QUANTITY,
};
const char *schema_type_name(enum schema_type type); /* as OpenAPI writes it */
bool schema_type_takes(enum schema_type type, enum node_kind kind);

struct schema_property {
    const char *name;
    struct schema *schema;
};
struct schema_list {
    struct schema **items;
    size_t count;
};
struct schema_bounds {
    size_t min, max;
};
struct schema_rule {
    bool (*holds)(const struct node *self);
    const char *message;
};

struct schema {
    enum schema_type type;
    const char *type_name; /* Go's name, if it is a built-in type of Kubernetes */
    const char *format;
    bool nullable;
    const cJSON *fallback, *choices; /* default, enum */
    bool has_defaults;               /* something below it has a default */
    /* objects */
    struct schema_property *props; /* sorted by name */
    size_t prop_count;
    const char **prop_names; /* in the order of the source, and then NULL */
    struct schema *additional;
    const char **required;
    size_t required_count;
    bool closed; /* members that are not listed are unknown */
    bool preserve_unknown, embedded;
    /* lists */
    struct schema *items;
    bool is_set;                                 /* no item may stand twice */
    const char *list_keys[SCHEMA_LIST_KEYS_MAX]; /* these members identify an item */
    size_t list_key_count;
    /* sizes and values */
    struct schema_bounds member_count, item_count, length;
    bool has_min, has_max, min_open, max_open;
    double min, max;
    const char *pattern_text;
    struct schema_pattern *pattern;
    /* combinations */
    struct schema_list all_of, any_of, one_of;
    struct schema *not_this;
    struct schema_rule *rules;
    size_t rule_count;
    /* the root only */
    bool has_rules;          /* there is CEL somewhere */
    const char *unsupported; /* the first keyword, type or rule that is not checked; or NULL */
};

/* Compile a schema into `arena`; `source` must live as long. Returns NULL if memory runs out. */
struct schema *schema_compile(struct arena *arena, const cJSON *source);
/*
 * Create a schema without bounds for the caller to fill in, or return NULL if memory runs out. Call
 * schema_sort_properties() after adding all its properties.
 */
struct schema *schema_new(struct arena *arena, enum schema_type type);
void schema_sort_properties(struct schema *s);

/* Return the schema of the member `name` under `properties`, or NULL. */
const struct schema *schema_property(const struct schema *s, const char *name);
/*
 * Return the schema for the member `name` from `properties`, or else from additionalProperties.
 * Returns NULL if neither has one, or `s` is NULL.
 */
const struct schema *schema_member(const struct schema *s, const char *name);
/* Does the text match the schema's pattern? True if it has none, or it cannot be compiled. */
bool schema_pattern_accepts(const struct schema *s, const char *text, size_t len);

/* ---- validation ---- */

/* A place in a document, as a list from the value up to the root. */
struct schema_path {
    const struct schema_path *up; /* NULL at the root */
    const char *key;              /* a member's name, or NULL for a list item */
    size_t index;
};

enum schema_keyword {
    KEYWORD_TYPE,
    KEYWORD_PROPERTIES, /* an unknown member */
    KEYWORD_REQUIRED,   /* `value` is the object, and `path` ends in what it lacks */
    KEYWORD_ENUM,
    KEYWORD_MINIMUM,
    KEYWORD_MAXIMUM,
    KEYWORD_INT32,
    KEYWORD_MIN_LENGTH,
    KEYWORD_MAX_LENGTH,
    KEYWORD_MIN_ITEMS,
    KEYWORD_MAX_ITEMS,
    KEYWORD_MIN_PROPERTIES,
    KEYWORD_MAX_PROPERTIES,
    KEYWORD_PATTERN,
    KEYWORD_DATE_TIME,
    KEYWORD_LIST_TYPE, /* an item stands twice */
    KEYWORD_ONE_OF,
    KEYWORD_ANY_OF,
    KEYWORD_NOT,
    KEYWORD_RULE,
};

/* A value, where it stands, and the schema that applies to it. */
struct schema_visit {
    const struct schema *schema;
    const struct node *value;
    const struct member *member; /* NULL for the root and for items */
    const struct schema_path *path;
};

/*
 * The callback for each violation of a schema. `count` is the size that breaks a bound, the number
 * of alternatives that match, or the index of a rule.
 */
typedef void schema_on_breach(void *ctx, const struct schema_visit *at, enum schema_keyword keyword,
                              size_t count);
/*
 * Validate the value `at` and everything in it, and return whether it is valid. Calls `on_breach`,
 * which may be NULL, for each violation.
 */
bool schema_validate(const struct schema_visit *at, schema_on_breach *on_breach, void *ctx);

/*
 * Remove null members that the schema does not allow, such as a bare `webhooks:`, as an API server
 * does before it validates. Null items of a list stay, for validation to report.
 */
void schema_drop_nulls(const struct schema *s, struct node *value);
/* Remove from `value` unknown members, and null members that the schema does not allow. */
void schema_prune(const struct schema *s, struct node *value);

#endif
