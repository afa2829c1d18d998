#include "tools/scenario/trace/wordings.h"

#include "adapters/base/quote.h"
#include "engine/render.h"
#include "tools/scenario/trace/show_parts.h"

/*
 * The texts that messages had in earlier versions. An Event's text may only grow at its end. When
 * it does, add its old text here, or tests/golden/compat_scenarios.sh fails. Rows are never
 * removed.
 */
static const struct wording {
    enum note_kind kind;
    int id;
    const char *text;
    enum refusal refusal; /* for EVENT_COMMAND_REFUSED */
    bool only_in_place;
} wordings[] = {
    /* clang-format off */
    {NOTE_EVENT, EVENT_OLD_ERRORS,
     .text = "Wait before the first step of %N: its metrics still see the version that failed"},
    {NOTE_EVENT, EVENT_OLD_ERRORS,
     .text = "The first step of %N waits: its metrics still see the version that failed"},
    {NOTE_EVENT, EVENT_RB_UNREAD,
     .text = "Rolling back %N metrics could not be read in %a checks"},
    {NOTE_EVENT, EVENT_NEWREV, .only_in_place = true,
     .text = "New revision detected! Starting its first pods in %T"},
    /* clang-format on */
};
enum { WORDING_COUNT = sizeof wordings / sizeof *wordings };

const char *wording_template(enum note_kind kind, uint32_t n)
{
    uint32_t today = n; /* becomes the number of today's templates */

    if (render_template(kind, n))
        return render_template(kind, n);
    while (today > 0 && !render_template(kind, today - 1))
        today--;
    for (size_t i = 0; i < WORDING_COUNT; i++)
        if (wordings[i].kind == kind && today++ == n)
            return wordings[i].text;
    return NULL;
}

static bool is_wording_of(const struct wording *w, const struct row *row)
{
    const struct note *note = &row->u.note;

    if (row->kind != (w->kind == NOTE_EVENT ? ROW_EVENT : ROW_ALERT) || note->id != w->id)
        return false;
    if (row->kind == ROW_EVENT && note->id == EVENT_COMMAND_REFUSED)
        return note->detail == w->refusal;
    return !w->only_in_place || row->spec->in_place;
}

bool wording_earlier(struct strbuf *out, const struct row *row, uint32_t n)
{
    for (size_t i = 0; i < WORDING_COUNT; i++) {
        if (is_wording_of(&wordings[i], row) && n-- == 0) {
            char bytes[MESSAGE_MAX];
            struct text t;

            text_init(&t, bytes, sizeof bytes);
            render_filled(&t, row->spec, &row->u.note, wordings[i].text);
            strbuf_clear(out);
            strbuf_adds(out, bytes);
            return true;
        }
    }
    return false;
}

/*
 * Append the row's trace line twice: with its current message, `today`, and then with the old
 * wording, `earlier`.
 */
static void add_pair(struct strbuf *out, const struct scenario_run *run,
                     const struct record *record, const struct row *row, const struct strbuf *today,
                     const struct strbuf *earlier)
{
    struct strbuf line = STRBUF_INIT;

    show_row(&line, record, row, run->plan.canary_count > 1);
    if (line.len >= today->len) {
        strbuf_addf(out, "%s\n", strbuf_str(&line));
        strbuf_add(out, strbuf_str(&line), line.len - today->len);
        quote_line(out, strbuf_str(earlier));
        strbuf_addc(out, '\n');
    }
    strbuf_release(&line);
}

/* Is this a yes of confirm-rollout to a version that replaces another one during the analysis? */
static bool is_yes_at_restart(const struct row *row, unsigned tick_phase)
{
    return row->kind == ROW_HOOK && row->u.hook.outcome == OUTCOME_OK &&
           row->spec->analysis.hooks[row->u.hook.index].type == HOOK_CONFIRM_ROLLOUT &&
           (tick_phase == PHASE_PROGRESSING || tick_phase == PHASE_WAITING_PROMOTION);
}

void wording_add_new_lines(struct strbuf *out, const struct scenario_run *run,
                           const struct record *record)
{
    unsigned tick_phase = PHASE_NONE;

    for (size_t i = 0; i < record->count; i++) {
        const struct row *row = &record->rows[i];
        /* After `suspend`, the yes is stored by a write of its own. */
        const bool stores_yes = i > 0 && is_yes_at_restart(row - 1, tick_phase) &&
                                row->kind == ROW_STATUS && row->u.status.save.op == SAVE_MEMORY;

        if (row->kind == ROW_TICK)
            tick_phase = row->u.tick.phase;
        if ((stores_yes || is_yes_at_restart(row, tick_phase)) &&
            show_row(out, record, row, run->plan.canary_count > 1))
            strbuf_addc(out, '\n');
    }
}

void wording_add_trace_pairs(struct strbuf *out, const struct scenario_run *run,
                             const struct record *record)
{
    struct strbuf earlier = STRBUF_INIT, today = STRBUF_INIT;

    for (size_t i = 0; i < record->count; i++) {
        const struct row *row = &record->rows[i];

        if (row->kind == ROW_CANARY) { /* up to 0.8.1: NAME.NAMESPACE */
            strbuf_clear(&today);
            strbuf_clear(&earlier);
            strbuf_addf(&today, "%s/%s", row->spec->ns, row->spec->name);
            strbuf_addf(&earlier, "%s.%s", row->spec->name, row->spec->ns);
            add_pair(out, run, record, row, &today, &earlier);
        }
        for (uint32_t n = 0; wording_earlier(&earlier, row, n); n++) {
            strbuf_clear(&today);
            part_message(&today, row);
            add_pair(out, run, record, row, &today, &earlier);
        }
    }
    strbuf_release(&earlier);
    strbuf_release(&today);
}
