/*
 * adapters/flight/why.h — why a release ended as it did, for people.
 *
 * Explained once and said in many places: the Event and the alert of a rollback hold the sentence,
 * `coalmine why` prints the page, and a browser can show the same words. What "would have" happened
 * was found by playing the release again, and is true of exactly what was recorded of it.
 */
#ifndef COALMINE_FLIGHT_WHY_H
#define COALMINE_FLIGHT_WHY_H

#include "adapters/base/strbuf.h"
#include "adapters/flight/release.h"

enum why_cause {
    WHY_CHECKS,    /* too many failed checks */
    WHY_DEADLINE,  /* its pods did not become ready in time */
    WHY_UNREAD,    /* its metrics could not be read for too long */
    WHY_UNJUDGED,  /* no check was completed for too long */
    WHY_REFUSED,   /* the gateway refused its route */
    WHY_GROUP,     /* another member of its group failed */
    WHY_HOOK,      /* a webhook of type rollback asked for it */
    WHY_PERSON,    /* aborted */
    WHY_PROMOTION, /* the primary did not come back with it */
    WHY_HELD,      /* under way: something holds it where it is */
    WHY_NOTHING,   /* nothing went wrong, or nothing is known */
};

/*
 * A check that failed, with all of its failures. Its texts are unescaped and come from users, so
 * quote them when printing.
 */
struct why_check {
    const char *name; /* of the metric or webhook */
    bool is_hook;
    const char *was;         /* "97.4%", "between 96.1% and 97.4%"; or why there was no value */
    const char *wanted;      /* "at least 99%"; NULL where no bound was broken */
    const char *primary_was; /* its value at the last failure, if that was out of bounds too */
    uint32_t unanswered;     /* the last failure counted so many unanswered requests as errors */
    const char *window;      /* "1m", or NULL */
    int64_t measured_from_ms,
        measured_to_ms; /* what the last failure's value covers; 0 = unknown */
    const char *path;   /* "spec.analysis.metrics[0].thresholdRange.min"; NULL = no single field */
    const char *query;  /* as it was sent, or NULL */
    const char *template; /* the MetricTemplate that holds the query, or NULL */
    const char *place;    /* "canary.yaml:23": for the caller to fill in; NULL */
    uint32_t count;       /* failures */
    ms_t first_ms, last_ms;
    int32_t weight;         /* the canary's share when it failed last */
    bool is_unread;         /* its source could not be asked, which failed no check */
    bool is_extra;          /* it was asked for information, and decided nothing */
    bool observed;          /* ... because the Canary says that it is only observed */
    const char *if_trusted; /* then: "would have rolled it back at 20%"; or NULL */
    /* Typed, for those who look further. */
    uint16_t index, twin; /* `twin` metrics or webhooks before it have the same name */
    bool too_low, too_high;
    double value, bound; /* the worst value */
};

/* A change to the Canary's policy, and how the release would have ended with it. */
struct why_change {
    const char *path, *from; /* "spec.analysis.threshold", "3" */
    const char *to; /* "a threshold of 4"; NULL: a webhook left out, or any higher threshold */
    /* Together with it: "a maximum of 640ms for request-duration"; or NULL. Of ENDING_UNKNOWN: the
     * metric or webhook that nobody had asked. */
    const char *also;
    double value; /* that bound or threshold */
    /* ENDING_NONE: it would have gone on, and what came then nobody has measured. */
    enum ending would;
    int32_t goes_on_at;        /* ENDING_NONE: the canary's weight then, ... */
    const char *goes_on_words; /* ... as a sentence says it: "30%", or a share of pods, ... */
    /* ... and what nobody has measured with as much: a metric, or NULL = nothing at all was; "" =
     * it was measured, but not that late. */
    const char *unmeasured;
    const char *group;  /* the Canary's group, whose other members were not replayed; or NULL */
    int32_t fewer_than; /* the threshold, where some values break the new bound, too; or 0 */
};
/* Append what the change would have done to the release, such as "would have promoted it". */
void why_outcome(const struct why_change *c, struct strbuf *out);

struct why {
    const char *ns, *name;
    enum ending ending;
    enum why_cause cause;
    ms_t began_ms, at_ms; /* since 1970 */
    int32_t weight_max;   /* the canary's largest weight */
    const char *pods_max; /* by pods, the same in words: "one of five pods (20%)"; or NULL */
    int32_t failed, threshold;
    const char *detail;   /* a server's or webhook's own words, or NULL */
    const char *change;   /* "app:1 → app:2", or NULL */
    const char *sentence; /* one line without its end */
    struct why_check *checks;
    size_t check_count;
    const struct why_change *changes;
    size_t change_count;
    const char *not_comparable; /* why no change could be tried, or NULL */
    bool is_shared; /* the old version has failed a check too */
    bool is_whole; /* its beginning is known */
    bool is_late;  /* it is in phase Failed only until the primary is ready with the new version */
};

static inline const char *why_ending_name(const struct why *w)
{
    return ending_text(w->ending, w->is_late);
}

/* How often a check has failed in one way: too low, too high, or by a metric or webhook failure. */
struct why_failed {
    const char *name; /* of the metric or webhook */
    enum why_failed_how { FAILED_LOW, FAILED_HIGH, FAILED_METRIC, FAILED_HOOK } how;
    uint32_t count;
    double least, most; /* the values beyond a bound */
};

/* What is known of a release besides its ticks. */
struct why_about {
    const char *ns, *name; /* of the Canary */
    enum ending ending;
    int64_t began_ms;
    bool is_whole;
    const char *change;               /* "app:1 → app:2", or NULL */
    struct pod_total pods;            /* by pods, what the shares are taken of; 0 = unknown */
    const struct why_failed *earlier; /* before the first tick; or NULL */
    size_t earlier_count;
    const struct step *step; /* the engine's newest step, if the release is live; or NULL */
    bool cause_only; /* the sentence names no looser bound, which in an alert reads like advice */
    bool withholds_quotes; /* WITHHELD stands for what webhooks and other servers have responded */
};
/*
 * Explain why a release ended as it did. All texts live in `arena`. Returns NULL if the release has
 * no ticks, or if memory runs out.
 */
struct why *why_explain(const struct release *release, const struct why_about *about,
                        struct arena *arena);

/* List the checks that failed in the release's ticks, in `arena`. Returns how many there are. */
size_t why_failures(const struct release *release, struct arena *arena,
                    const struct why_failed **ret_failed);

/*
 * Render the metric's inline or built-in query in `arena`. Returns NULL if the metric uses a
 * MetricTemplate, or if rendering fails.
 */
const char *why_query(struct arena *arena, const struct spec *spec, const struct metric_spec *m);

/*
 * Skip Flagger's preamble in an error text, which says nothing new, and return where the cause
 * begins: the result of a webhook's last attempt, or what went wrong with a query. The error has
 * `len` bytes, and may be part of a longer string.
 */
const char *why_root(const char *text, size_t len);

/* "%", "ms", or "" if the unit of the metric's values is not known. */
const char *why_unit(const struct metric_spec *m);
/* Rounds down or up to two decimals, or to three digits if the value is below 1. */
double why_round(double value, bool down);

enum why_form { WHY_TEXT, WHY_MARKDOWN, WHY_JSON, WHY_HTML };
/*
 * Print the explanation to `out`, with a final newline. `next` is a command that makes a test of
 * the release, or NULL. HTML is one <article> without head or style, to be put into a page; JSON is
 * one object.
 */
void why_print(const struct why *w, enum why_form form, const char *next, struct strbuf *out);

#endif
