#include "tools/diff/diff_record.h"

#include <errno.h>
#include <sqlite3.h>
#include <stdio.h>
#include <string.h>

#include "tools/args/profile.h"
#include "adapters/base/quote.h"
#include "adapters/base/time.h"
#include "adapters/flight/flight.h"
#include "tools/replay/replay_change.h"

#define LINES_MAX 50u /* of releases; the rest is counted */

struct playing {
    struct recorded_change *c;
    const cJSON *policy;
};

static const char *change(void *ctx, cJSON *canary, struct arena *arena)
{
    const struct playing *p = ctx;

    (void)arena;
    replay_take_policy(canary, p->policy);
    return NULL;
}

static void on_release(void *ctx, const struct replay_release *r)
{
    struct playing *p = ctx;
    struct recorded_change *c = p->c;
    const char *was = ending_text(r->was, r->recorded.is_late);
    const char *would = ending_text(r->would, r->changed.is_late);
    char began[KUBE_TIME_MAX];

    c->releases++;
    c->unknown += r->would == ENDING_UNKNOWN;
    c->not_comparable += r->would == ENDING_NOT_COMPARABLE;
    c->flipped += r->is_flipped;
    if (!r->is_flipped || c->flipped > LINES_MAX)
        return;
    kube_time_format(began, r->began_ms);
    strbuf_addf(&c->markdown, "| %s | %s | **%s** |\n", began, was, would);
    strbuf_addf(&c->text, "  %s  %s → %s\n", began, was, would);
    strbuf_addf(&c->json, "%s{\"began\":\"%s\",\"recorded\":\"%s\",\"changed\":\"%s\"}",
                c->json.len > 0 ? "," : "", began, ending_name(r->was), ending_name(r->would));
}

static int play(struct playing *p, const struct args *args, const char *file,
                const struct replay_choice *choice)
{
    struct replay_change how = {.change = change,
                                .ctx = p,
                                .has_deviations = profile_is_given(args),
                                .on_release = on_release};
    struct sqlite3 *db = NULL;
    char error[600] = "";
    int rc;

    if (!profile_of(args, PROFILE_DEFAULT, &how.deviations, NULL))
        return EXIT_USAGE;
    rc = flight_open_read(file, &db, error, sizeof error);
    if (rc == 0)
        rc = replay_whatif(db, choice, &how, NULL, NULL, p, error, sizeof error);
    if (rc != 0)
        fprintf(stderr, "coalmine %s: %s: %s\n", args->verb->name, file, error);
    sqlite3_close(db);
    return rc == 0 ? 0 : EXIT_INPUT;
}

int recorded_add(struct recorded_change *c, const struct args *args, const char *ns,
                 const char *name, const cJSON *policy)
{
    const struct replay_choice choice = {.ns = ns, .name = name};
    struct playing p = {c, policy};
    int rc = 0;

    for (size_t i = 0; rc == 0 && args_nth(args, "record", i); i++) {
        c->asked = true;
        rc = play(&p, args, args_nth(args, "record", i), &choice);
    }
    return rc;
}

void recorded_forget(struct recorded_change *c)
{
    strbuf_release(&c->markdown);
    strbuf_release(&c->text);
    strbuf_release(&c->json);
}

void recorded_write_summary(struct strbuf *out, const struct recorded_change *c, bool markdown)
{
    if (!c->asked)
        return;
    strbuf_addf(out, "%llu of %llu recorded releases would have ended differently",
                (unsigned long long)c->flipped, (unsigned long long)c->releases);
    if (c->unknown > 0)
        strbuf_addf(out, ", %llu unknown", (unsigned long long)c->unknown);
    if (c->not_comparable > 0)
        strbuf_addf(out, ", %llu not comparable", (unsigned long long)c->not_comparable);
    strbuf_adds(out, markdown ? ".\n\n" : ".\n");
}

void recorded_write_markdown(struct strbuf *out, const struct recorded_change *c)
{
    if (c->flipped == 0)
        return;
    strbuf_addf(out, "| recorded release | ended | would have |\n| --- | --- | --- |\n%s\n",
                strbuf_str(&c->markdown));
    if (c->flipped > LINES_MAX)
        strbuf_addf(out, "… and %llu more.\n\n", (unsigned long long)(c->flipped - LINES_MAX));
}

void recorded_write_text(struct strbuf *out, const struct recorded_change *c)
{
    recorded_write_summary(out, c, false);
    strbuf_adds(out, strbuf_str(&c->text));
    if (c->flipped > LINES_MAX)
        strbuf_addf(out, "  … and %llu more\n", (unsigned long long)(c->flipped - LINES_MAX));
}

void recorded_write_json(struct strbuf *out, const struct recorded_change *c)
{
    if (c->asked)
        strbuf_addf(out,
                    ",\"recorded\":{\"releases\":%llu,\"flipped\":%llu,\"unknown\":%llu,"
                    "\"notComparable\":%llu,\"flips\":[%s]}",
                    (unsigned long long)c->releases, (unsigned long long)c->flipped,
                    (unsigned long long)c->unknown, (unsigned long long)c->not_comparable,
                    strbuf_str(&c->json));
}
