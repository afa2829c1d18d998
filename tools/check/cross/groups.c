/* Groups whose members do not fit together: CM740, CM741. */
#include <stdlib.h>
#include <string.h>

#include "tools/check/cross/cross.h"
#include "adapters/manifest/group.h"
#include "engine/calendar.h"
#include "engine/fleet.h"
#include "engine/pace.h"
#include "sim/run.h"

#define PATH ".metadata.annotations"
#define SLOT_MS (30 * MINUTE_MS)
#define SLOTS ((size_t)(WEEK_MS / SLOT_MS))

/* Describe the Canary's steps, such as "weights 10, 20, 30", and return the interned text. */
static uint32_t steps_of(struct cross *x, const struct spec *s)
{
    struct strbuf text = STRBUF_INIT;
    uint32_t name;

    if (s->skip_analysis)
        return cross_name(x, "no analysis");
    if (!pace_has_weights(s))
        strbuf_addf(&text, "%d iterations", s->analysis.iterations);
    for (int32_t w = 0; pace_has_weights(s) && (w = pace_next_weight(s, w)) > 0;)
        strbuf_addf(&text, "%s%d", text.len ? ", " : "weights ", w);
    name = cross_name(x, strbuf_str(&text));
    strbuf_release(&text);
    return name;
}

/*
 * Encode when a group member may take its first step, as an interned text with "y" or "n" for each
 * half hour of two weeks. One week is in January and one in July, because zones change their clocks
 * differently. Returns 0 if the member has no calendar, or can never start.
 */
static uint32_t starts_of(struct cross *x, const struct spec *s)
{
    ms_t length_ms = pace_release_ms(s) - s->analysis.interval_ms, next_ms = 0;
    char starts[2 * SLOTS + 1] = "";

    if (s->calendar == NULL)
        return 0;
    for (size_t i = 0; i < 2 * SLOTS; i++) {
        ms_t at_ms = SIM_EPOCH_MS + (ms_t)i * SLOT_MS + (i < SLOTS ? 0 : 26 * WEEK_MS);

        if (next_ms < at_ms)
            next_ms = calendar_next_start(s->calendar, at_ms, length_ms);
        starts[i] = next_ms < at_ms + SLOT_MS ? 'y' : 'n';
    }
    return strchr(starts, 'y') ? cross_name(x, starts) : 0; /* CM220 has told of that */
}

void cross_read_group(struct cross *x, const struct canary_view *v, uint32_t home,
                      uint32_t line_base)
{
    const struct spec *s = &v->said.spec;
    const struct node *at = node_get(node_get(v->metadata, "annotations"), GROUP_ANNOTATION);
    struct group_record g = {.canary = (uint32_t)x->canaries.count, .home = home};

    if (at == NULL || s->group_key == NULL || v->unreadable.count > 0)
        return;
    g.name = cross_name(x, s->group);
    g.key = cross_name(x, s->group_key);
    g.steps = steps_of(x, s);
    g.starts = starts_of(x, s);
    g.line = at->line + line_base;
    g.col = at->col;
    cross_push(x, &x->groups, &g);
}

static int compare_members(const void *a, const void *b)
{
    const struct group_record *x = a, *y = b;
    const uint32_t left[] = {x->home, x->name, x->key, x->canary};
    const uint32_t right[] = {y->home, y->name, y->key, y->canary};

    for (size_t i = 0; i < sizeof left / sizeof left[0]; i++)
        if (left[i] != right[i])
            return left[i] < right[i] ? -1 : 1;
    return 0;
}

static const struct canary_record *canary_of(const struct pass *p, const struct group_record *g)
{
    return (const struct canary_record *)p->x->canaries.items + g->canary;
}

static const char *name_of(struct pass *p, const struct group_record *g)
{
    return cross_full_name(p, canary_of(p, g)->ns, canary_of(p, g)->name);
}

static void find(struct pass *p, enum rule_id rule, const struct group_record *g, const char *hint,
                 const char *text)
{
    check_find_at(p->c, check_rules[rule].severity, rule, canary_of(p, g)->seat.file, g->line,
                  g->col, PATH, hint, text);
}

static bool invites(const struct pass *p, const struct group_record *a,
                    const struct group_record *b)
{
    return canary_of(p, a)->ns != 0 && canary_of(p, b)->ns != 0 &&
           group_key_spans(cross_text(p->x, a->key), cross_text(p->x, canary_of(p, b)->ns));
}

/*
 * Report a member that disagrees with an earlier one about the group's namespaces (CM740). Many
 * namespaces may each have a group of this name, so only the nearest members are compared.
 */
static void check_consent(struct pass *p, const struct group_record *all, size_t index)
{
    const struct group_record *g = &all[index];

    for (size_t i = index; i-- > 0 && index - i <= GROUP_MEMBERS_MAX;) {
        if (all[i].home != g->home || all[i].name != g->name)
            return;
        if (all[i].key == g->key || !(invites(p, g, &all[i]) || invites(p, &all[i], g)))
            continue;
        find(p, CM740, g, "give all members the same " GROUP_NAMESPACES_ANNOTATION,
             check_text(
                 p->c, "this is group \"%s\", but %s is in \"%s\": they are released separately",
                 cross_text(p->x, g->key), name_of(p, &all[i]), cross_text(p->x, all[i].key)));
        return;
    }
}

/*
 * Narrow `common` to the times at which this group member may start a release, and report if none
 * is left (CM740). `common` has a "y" for each half hour in which all earlier members may start.
 */
static void check_windows(struct pass *p, const struct group_record *g, char *common)
{
    const char *own = cross_text(p->x, g->starts);

    if (g->starts == 0 || !memchr(common, 'y', 2 * SLOTS))
        return;
    for (size_t i = 0; i < 2 * SLOTS; i++)
        common[i] = own[i] == 'y' ? common[i] : 'n';
    if (!memchr(common, 'y', 2 * SLOTS))
        find(p, CM740, g, "give all members the same window",
             "the windows of the members do not overlap, so they never start together");
}

void cross_check_groups(struct pass *p)
{
    struct group_record *all = p->x->groups.items;
    char common[2 * SLOTS];

    if (p->x->groups.count > 1)
        qsort(all, p->x->groups.count, sizeof *all, compare_members);
    for (size_t i = 0, first = 0; i < p->x->groups.count; i++) {
        if (all[i].key != all[first].key || all[i].home != all[first].home)
            first = i;
        if (first == i)
            memset(common, 'y', sizeof common);
        check_windows(p, &all[i], common);
        check_consent(p, all, i);
        if (i - first == GROUP_MEMBERS_MAX)
            find(p, CM740, &all[i], "split the group",
                 check_text(p->c, "the group has more than %d members, so it starts no release",
                            GROUP_MEMBERS_MAX));
        if (all[i].steps != all[first].steps)
            find(p, CM741, &all[i], "give all members the same steps",
                 check_text(p->c, "this member has %s, but %s has %s",
                            cross_text(p->x, all[i].steps), name_of(p, &all[first]),
                            cross_text(p->x, all[first].steps)));
    }
}
