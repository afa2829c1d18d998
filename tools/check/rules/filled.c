#include "tools/check/filled.h"

#include <errno.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/manifest/sops.h"
#include "adapters/metrics/promql/promql_text.h"
#include "adapters/metrics/queries/query_tags.h"
#include "tools/check/internal.h"

#define BLANKS " \t\r\n"
enum { NAME_LEN_MAX = 63 };
/* A mark is as long as its action, so that different words differ, and variables are longest. */
enum { NAME_FRAME = sizeof "{{  }}" - 1, VARIABLE_FRAME = sizeof "{{ variables. }}" - 1 };

struct filling {
    struct arena *scratch;
    const struct template *template;
    const struct metric_model *canary;
    enum fill_style style;
    char marks[NAME_LEN_MAX + 1];
    struct metric_variable *variables;
    size_t variable_count;
    bool has_stand_in; /* for a variable */
    struct strbuf out, origins;
    struct template_trace trace;
    struct template_error error;
};

/* ---- words ---- */

struct search {
    enum template_word kind;
    const char *name; /* NULL = any */
    size_t count;
};

static void count_word(void *ctx, enum template_word kind, const char *name, size_t offset)
{
    struct search *s = ctx;

    (void)offset;
    s->count += kind == s->kind && (!s->name || strcmp(name, s->name) == 0);
}

static size_t count_words(const struct template *t, enum template_word kind, const char *name)
{
    struct search s = {kind, name, 0};

    template_each_word(t, count_word, &s);
    return s.count;
}

bool query_has_word(const char *query, enum template_word kind, const char *name)
{
    struct arena *arena;
    const struct template *t;
    bool has;

    if (!strstr(query, name))
        return false;
    arena = arena_new_small(0);
    t = arena ? template_parse(arena, query, strlen(query), &(struct template_error){0}) : NULL;
    has = !t || count_words(t, kind, name) > 0;
    arena_free(arena);
    return has;
}

/* ---- stand-ins ---- */

static const char *mark(const struct filling *f, size_t len)
{
    return f->style == FILL_LONGEST || len > NAME_LEN_MAX ? f->marks
                                                          : f->marks + NAME_LEN_MAX - len;
}

static bool is_written(const char *name)
{
    return name && *name && !check_has_variable(name);
}

static const char *name_or_mark(const struct filling *f, const char *name, const char *word)
{
    if (is_written(name))
        return name;
    return f->style == FILL_NAMES ? word : mark(f, NAME_FRAME + strlen(word));
}

/* Check whether another program fills a value in, as with ${A}, __A__, <a> or SOPS. */
static bool is_placeholder(const char *value)
{
    const struct node n = {.kind = NODE_STRING, .text = value, .text_len = strlen(value)};

    return check_has_variable(value) || check_is_variable(&n) || starts_with(value, SOPS_VALUE) ||
           (starts_with(value, "__") && ends_with(value, "__")) ||
           (*value == '<' && ends_with(value, ">"));
}

/* Add a variable. It gets a stand-in if `value` is NULL, or if another program fills it in. */
static void add_variable(struct filling *f, const char *key, const char *value)
{
    if (!value || is_placeholder(value)) {
        value = f->style == FILL_NAMES ? "canary" : mark(f, VARIABLE_FRAME + strlen(key));
        f->has_stand_in = true;
    }
    f->variables[f->variable_count++] = (struct metric_variable){key, value};
}

static void add_if_absent(void *ctx, enum template_word kind, const char *name, size_t offset)
{
    struct filling *f = ctx;

    (void)offset;
    if (kind != TEMPLATE_VARIABLE)
        return;
    for (size_t i = 0; i < f->variable_count; i++)
        if (strcmp(f->variables[i].key, name) == 0)
            return;
    add_variable(f, or_default(arena_strdup(f->scratch, name), ""), NULL);
}

/* Return the length of the first `len` bytes of `text` without their trailing blanks. */
static size_t trimmed_length(const char *text, size_t len)
{
    while (len > 0 && strchr(BLANKS, text[len - 1]))
        len--;
    return len;
}

/*
 * Choose a value for the stand-in from `start` to `end`, if it is a whole window or a quantile.
 * Returns NULL in any other place.
 */
static const char *value_by_place(const char *text, size_t start, size_t end)
{
    const char after = text[end + strspn(text + end, BLANKS)];
    size_t before = trimmed_length(text, start);

    if (after == ',' && part_ends_with(text, before, "histogram_quantile("))
        return ".99";
    if (part_ends_with(text, before, " offset"))
        return "1m";
    if (after != ']' || before == 0 || text[before - 1] != '[')
        return NULL;
    before = trimmed_length(text, before - 1);
    /* After these characters it is a JSON list, or a subquery whose step may be in the variable. */
    return before > 0 && !strchr(":,[)", text[before - 1]) ? "1m" : NULL;
}

/* Overwrite each variable's mark outside quotes with a value, where its place tells the type. */
static void guess_values(char *text, struct filled *result)
{
    for (size_t at = 0, len; text[at]; at += len) {
        const char *value;

        len = strspn(text + at, "x");
        if (len <= VARIABLE_FRAME) {
            len = (size_t)(promql_piece_end(text + at) - text) - at;
            continue;
        }
        value = value_by_place(text, at, at + len);
        result->is_known = result->is_known && value;
        result->has_guess = true;
        for (size_t i = 0; value && i < len; i++)
            text[at + i] = (char)(*value ? *value++ : ' ');
    }
}

/* ---- rendering ---- */

const char *query_window_of(const struct node *metric)
{
    const struct node *interval = node_get(metric, "interval");

    return check_duration(interval, &(int64_t){0}) ? interval->text : NULL;
}

static int render(struct filling *f, bool has_real_names)
{
    const struct metric_model real =
        has_real_names && f->canary ? *f->canary : (struct metric_model){0};
    const struct metric_pods marked = {PODS_OF_HASH, name_or_mark(f, NULL, "hash")};
    const struct metric_model model = {.name = name_or_mark(f, real.name, "name"),
                                       .name_space = name_or_mark(f, real.name_space, "namespace"),
                                       .target = name_or_mark(f, real.target, "target"),
                                       .service = name_or_mark(f, real.service, "service"),
                                       .ingress = name_or_mark(f, real.ingress, "ingress"),
                                       .route = name_or_mark(f, real.route, "route"),
                                       .interval = or_default(real.interval, "1m"),
                                       .variables = f->variables,
                                       .variable_count = f->variable_count,
                                       .pods = f->style == FILL_NAMES ? real.pods : marked};

    strbuf_clear(&f->out);
    strbuf_clear(&f->origins);
    return template_render_traced(f->template, &model, f->scratch, &f->out, &f->trace, &f->error);
}

/* Check whether the template takes the same branches in a cluster. */
static bool knows_branches(const struct filling *f)
{
    const struct metric_model *m = f->canary;

    if (!m || f->has_stand_in)
        return false;
    return (is_written(m->name) && is_written(m->name_space) && is_written(m->target) &&
            (m->interval || count_words(f->template, TEMPLATE_FUNCTION, "interval") == 0)) ||
           (count_words(f->template, TEMPLATE_FUNCTION, "eq") == 0 &&
            count_words(f->template, TEMPLATE_FUNCTION, "ne") == 0);
}

/* Render the parsed template into f->out. Returns 0, -EINVAL with f->error, or -ENOMEM. */
static int fill(struct filling *f, const char **ret_missing)
{
    const size_t given = f->canary ? f->canary->variable_count : 0;
    const size_t room = given + count_words(f->template, TEMPLATE_VARIABLE, NULL) + 1;
    bool has_real_names = f->style == FILL_NAMES || f->style == FILL_LONGEST;
    int rc;

    f->variables = arena_alloc(f->scratch, room * sizeof *f->variables);
    if (!f->variables)
        return -ENOMEM;
    for (size_t i = 0; i < given; i++)
        add_variable(f, f->canary->variables[i].key, f->canary->variables[i].value);
    if (!f->canary)
        template_each_word(f->template, add_if_absent, f);
    rc = render(f, has_real_names);
    if (f->canary && f->trace.has_branched && !has_real_names) {
        has_real_names = true; /* a condition may compare them */
        rc = render(f, has_real_names);
    }
    if (!f->canary || rc != -EINVAL || f->error.fault != TEMPLATE_NO_KEY)
        return rc;
    *ret_missing = f->error.name;
    template_each_word(f->template, add_if_absent, f);
    return render(f, has_real_names);
}

static void keep_text(struct arena *arena, struct filling *f, uint32_t end, struct filled *result)
{
    char *text = arena_strdup(arena, strbuf_str(&f->out));
    uint32_t *origins;

    strbuf_add(&f->origins, (const char *)&end, sizeof end);
    origins = f->origins.failed ? NULL : arena_alloc(arena, f->origins.len);
    if (!text || !origins)
        return;
    result->text = text;
    result->origins = memcpy(origins, f->origins.data, f->origins.len);
    result->is_known = !f->trace.has_branched || knows_branches(f);
    if (f->has_stand_in)
        guess_values(text, result);
}

static const char *copy_of(struct arena *arena, const char *text)
{
    return text ? arena_strdup(arena, text) : NULL;
}

struct filled query_fill(struct arena *arena, const char *query, const struct metric_model *canary,
                         enum fill_style style)
{
    struct filling f = {.scratch = arena_new_small(QUERY_SCRATCH_BYTES),
                        .canary = canary,
                        .style = style,
                        .out = STRBUF_INIT,
                        .origins = STRBUF_INIT};
    struct filled result = {0};
    int rc;

    if (!f.scratch)
        return result;
    memset(f.marks, style == FILL_VENDOR ? QUERY_TAGS_UNKNOWN : 'x', NAME_LEN_MAX);
    f.trace.origins = style == FILL_TRACED || style == FILL_VENDOR ? &f.origins : NULL;
    f.template = template_parse(f.scratch, query, strlen(query), &f.error);
    rc = f.template ? fill(&f, &result.missing) : -EINVAL;
    result.missing = copy_of(arena, result.missing);
    result.len = rc == 0 ? f.out.len : 0;
    if (rc == 0 && style != FILL_LONGEST && f.out.len <= TEMPLATE_BYTES_MAX)
        keep_text(arena, &f, (uint32_t)strlen(query), &result);
    if (rc == -EINVAL && f.error.fault != TEMPLATE_NO_KEY) {
        result.error = f.error;
        result.error.name = copy_of(arena, f.error.name);
        result.error.what = result.error.text = copy_of(arena, f.error.what);
    }
    strbuf_release(&f.out);
    strbuf_release(&f.origins);
    arena_free(f.scratch);
    return result;
}
