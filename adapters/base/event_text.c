#include "adapters/base/event_text.h"

#include <string.h>

#include "adapters/base/words.h"
#include "engine/num.h"
#include "engine/render.h"

/* The state of matching an Event's message against one of the engine's message templates. */
struct reading {
    const struct spec *spec;
    struct event_text *heard;
};

static bool matches(const struct reading *r, const char *template, const char *text);

/*
 * Is `text` the NAME.NAMESPACE of the Canary (placeholder N), of its target (T) or of its primary
 * (P), such as `podinfo-primary.test`?
 */
static bool is_named(const struct reading *r, char place, const char *text, size_t len)
{
    const char *name = place == 'N' ? r->spec->name : r->spec->target_name;
    const char *between = place == 'P' ? "-primary." : ".";
    size_t name_len = strlen(name), between_len = strlen(between);

    return len > name_len + between_len && memcmp(text, name, name_len) == 0 &&
           memcmp(text + name_len, between, between_len) == 0 &&
           part_is(text + name_len + between_len, len - name_len - between_len, r->spec->ns);
}

static bool read_index(const struct reading *r, char place, const char *text, size_t len)
{
    const struct analysis_spec *a = &r->spec->analysis;
    uint32_t count = place == 'h' ? a->hook_count : a->metric_count;

    for (uint32_t i = 0; i < count; i++)
        if (part_is(text, len, place == 'h' ? a->hooks[i].name : a->metrics[i].name)) {
            r->heard->index = (uint16_t)i;
            return true;
        }
    return false;
}

static bool read_value(const struct reading *r, char place, const char *text, size_t len)
{
    bool bound = place == 'v' || place == 'D', duration = place == 'd' || place == 'D';
    double value = 0;
    int64_t ns;

    if (duration && duration_parse(text, len, &ns, NULL, NULL) == DURATION_OK)
        value = (double)ns / NS_PER_MS;
    else if (duration || !num_parse(text, len, &value))
        return false;
    *(bound ? &r->heard->bound : &r->heard->value) = value;
    *(bound ? &r->heard->bounded : &r->heard->valued) = true;
    return true;
}

static bool read_number(const struct reading *r, char place, const char *text, size_t len)
{
    int64_t value;

    if (!num_parse_int(text, len, &value) || value < INT32_MIN || value > INT32_MAX)
        return false;
    if (place == 'a')
        r->heard->number = (int32_t)value;
    return true;
}

/*
 * Can these `len` bytes stand for the template's placeholder with the letter `place`? If so, store
 * the number, index or text that they give, if any, in r->heard.
 */
static bool fits(const struct reading *r, char place, const char *text, size_t len)
{
    switch (place) {
    case 'N':
    case 'T':
    case 'P':
        return is_named(r, place, text, len);
    case 'h':
    case 'm':
        return read_index(r, place, text, len);
    case 'x':
    case 'v':
    case 'd':
    case 'D':
        return read_value(r, place, text, len);
    case 'a':
    case 'b':
        return read_number(r, place, text, len);
    case 'w':
    case 'e':
        r->heard->text = text;
        r->heard->text_len = len;
        return true;
    case '%':
        return len == 1 && *text == '%';
    default: /* a name of something else */
        return memchr(text, ' ', len) == NULL;
    }
}

/*
 * Match `text` against a template that starts at a placeholder's letter. The placeholder takes the
 * shortest piece that lets the rest match. The name of a metric or webhook takes the longest,
 * because one name may begin with another.
 */
static bool place_matches(const struct reading *r, const char *template, const char *text)
{
    size_t max = strlen(text);
    bool name = *template == 'h' || *template == 'm';

    /* A subject at the end may be a sentence, such as the cause of a crash. */
    if (template[1] == '\0' && *template == 's' && r->heard->text_len == 0)
        return fits(r, 'e', text, max);
    if (template[1] == '\0') /* the last place takes all that is left */
        return fits(r, *template, text, max);
    for (size_t i = 0; i <= max; i++) {
        size_t len = name ? max - i : i;

        if ((template[1] == '%' || template[1] == text[len]) && fits(r, *template, text, len) &&
            matches(r, template + 1, text + len))
            return true;
    }
    return false;
}

static bool matches(const struct reading *r, const char *template, const char *text)
{
    for (; *template && *template != '%'; template ++, text++)
        if (*template != *text)
            return false;
    return *template ? place_matches(r, template + 1, text) : *text == '\0';
}

/*
 * If the Event is about the success rate or the duration, set h->index to that metric's index in
 * the spec. The text of such an Event names no metric.
 */
static void name_metric(const struct spec *spec, struct event_text *h)
{
    bool rate = h->id == EVENT_M_RATE_LOW || h->id == EVENT_M_RATE_HIGH;
    bool duration = h->id == EVENT_M_DUR_LOW || h->id == EVENT_M_DUR_HIGH;

    for (uint32_t i = 0; (rate || duration) && i < spec->analysis.metric_count; i++)
        if (rate ? metric_is_success_rate(&spec->analysis.metrics[i])
                 : metric_is_duration(&spec->analysis.metrics[i]))
            h->index = (uint16_t)i;
}

const char *event_text_without_prefix(const char *message)
{
    static const char combined[] = "(combined from similar events): ";

    return strncmp(message, combined, strlen(combined)) == 0 ? message + strlen(combined) : message;
}

struct event_text event_text_read(const struct spec *spec, const char *message)
{
    const struct event_text nothing = {.id = EVENT_RAW, .index = EVENT_TEXT_NOTHING, .text = ""};
    struct event_text heard = nothing;
    struct reading reading = {spec, &heard};
    const char *template;

    message = event_text_without_prefix(message);
    for (uint32_t n = 0; (template = render_template(NOTE_EVENT, n)) != NULL; n++) {
        const uint32_t id = render_template_base(n);

        if (*template == '\0' || strcmp(template, "%e") == 0)
            continue;
        heard = nothing;
        if (!matches(&reading, template, message))
            continue;
        heard.id = id < EVENT_COUNT ? (uint8_t)id : EVENT_COMMAND_REFUSED;
        if (strstr(template, "status: %e") || strstr(template, "failed to get canary"))
            heard.id = EVENT_RAW;
        name_metric(spec, &heard);
        return heard;
    }
    heard = nothing;
    heard.text = message;
    heard.text_len = strlen(message);
    return heard;
}

bool event_may_quote(unsigned id)
{
    static const enum event_id without_quote[] = {
        EVENT_PODS_START,  EVENT_RB_DEADLINE, EVENT_PROMO_FAILED, EVENT_GROUP_WAIT,
        EVENT_GROUP_AHEAD, EVENT_RB_GROUP,    EVENT_TURN_WAIT,    EVENT_RB_UNJUDGED,
        EVENT_WINDOW_WAIT, EVENT_WAIT_LATE,   EVENT_CRASHED,      EVENT_CRASH_FORGIVEN};

    for (size_t i = 0; i < sizeof without_quote / sizeof *without_quote; i++)
        if (id == without_quote[i])
            return false;
    return true;
}

size_t common_prefix_len(const char *a, const char *b)
{
    size_t len = 0;

    while (a[len] != '\0' && a[len] == b[len])
        len++;
    return len;
}

bool event_text_is_start(const struct event_text *r)
{
    return r->id == EVENT_NEWREV || r->id == EVENT_RESTART || r->id == EVENT_TURN_BACK;
}

int32_t event_text_weight(const struct spec *spec, const struct event_text *r)
{
    switch (r->id) {
    case EVENT_ADV_W:
        return r->number;
    case EVENT_ADV_PW:
        return WEIGHT_TOTAL - r->number;
    case EVENT_ADV_IT:
        return spec_strategy(spec) == STRATEGY_AB ? WEIGHT_TOTAL : -1;
    case EVENT_TO_CANARY:
    case EVENT_MIRROR_OFF:
        return WEIGHT_TOTAL;
    case EVENT_TO_PRIMARY:
    case EVENT_FAILED:
        return 0;
    default:
        return -1;
    }
}

/* ---- Events that need no spec to be read ---- */

#define ASKED " asked for by "
#define ABORTED "a person asked for it" /* as adapters/flight/why.c says it */
#define WORSE " was judged worse than the primary's" /* likewise */

/* What follows `words` at the start of `text`, or NULL. `text` may be NULL. */
static const char *after(const char *text, const char *words)
{
    return text && starts_with(text, words) ? text + strlen(words) : NULL;
}

const char *event_text_asker(const char *message, const char *command)
{
    return after(command ? after(message, command) : strstr(message, ASKED), ASKED);
}

bool event_text_is_refusal(const char *message, const char *command)
{
    /* The command stands within the first words: "Too late to", "Nothing to", "cannot". */
    for (size_t at = 0; at <= strlen("Too late ") && message[at]; at++)
        if (after(after(message + at, "to "), command) ||
            after(after(message + at, "not "), command) ||
            after(after(message + at, command), " is given up"))
            return true;
    return false;
}

bool event_text_is_refusal_untaken(const char *message, const char *command)
{
    return after(after(after(message, "cannot "), command), ": ") != NULL;
}

bool event_text_is_deferral(const char *message)
{
    return strstr(message, "waits until its release begins") != NULL;
}

bool event_text_is_rollback(const char *message)
{
    return starts_with(event_text_without_prefix(message), "Rolling back ");
}

bool event_text_is_promotion_by_person(const char *message)
{
    return strstr(message, " now, the rest of the analysis is skipped by a person") != NULL;
}

bool event_text_is_abort(const char *message)
{
    return strstr(message, ABORTED) != NULL;
}

bool event_text_names_aborter(const char *message)
{
    return strstr(message, ABORTED " (") != NULL;
}

bool event_text_says_worse(const char *message, const char *metric)
{
    for (const char *at = strpbrk(message, ":;"); at; at = strpbrk(at + 1, ":;"))
        if (after(after(after(at + 1, " "), metric), WORSE))
            return true;
    return false;
}

const char *event_text_after_name(const char *message, const char *name, const char *ns)
{
    const char *rest = after(after(after(message, name), "."), ns);

    return rest && *rest == ' ' ? rest : NULL;
}

/* Does the error of this Event contain `first`, directly followed by `second`? */
static bool error_has(const struct event_text *r, const char *first, const char *second)
{
    for (size_t at = 0; at + strlen(first) + strlen(second) <= r->text_len; at++)
        if (after(after(r->text + at, first), second))
            return true;
    return false;
}

bool event_text_awaits_pods(const struct event_text *r)
{
    return r->id == EVENT_HELD_ON_CANARY || error_has(r, "not ready", "") ||
           error_has(r, "replicas", "");
}

bool event_text_is_about_primary(const struct spec *spec, const struct event_text *r)
{
    return error_has(r, spec->target_name, "-primary");
}

/* ---- messages of Kubernetes ---- */

bool event_text_says_quota_is_full(const char *message)
{
    return strstr(message, "exceeded quota") != NULL;
}

bool event_text_says_nodes_are_full(const char *message)
{
    return strstr(message, "Insufficient ") || strstr(message, "Too many pods") ||
           strstr(message, "free ports") || strstr(message, "anti-affinity");
}
