/* Fit the model to how a history has counted first errors, so that it loses them only once. */
#include "tools/audit/history/past_parts.h"

#define FIRST_ERRORS "the first error of each new series"

void past_use_first_errors(struct whatif_setup *s, const struct history_counting *counted,
                           bool is_incident)
{
    s->plan.model.series_per_pod = whatif_model_default().series_per_pod;
    if (!s->is_generated)
        whatif_use_counting(s, counted);
    /* An incident's errors all come from the history, whose rate has lost the first ones. */
    if (is_incident && counted->samples != FIRST_SAMPLES_ADDED)
        s->plan.model.series_per_pod = 0;
}

void past_note_first_errors(struct whatif_setup *s, const struct primary_series *series,
                            const struct history_counting *counted, bool is_incident)
{
    /* Earlier versions left first samples to VictoriaMetrics' increase(), and asked no more. */
    const bool is_by_increase =
        s->history.scrape_ms == 0 && counted->samples == FIRST_SAMPLES_NOT_ASKED;
    const bool needs_samples =
        !series->counts_natively && !is_by_increase &&
        (series->counts_first_samples || (is_incident && whatif_has_new_series(&s->plan)));
    struct whatif_note *note;

    if (counted->is_missing)
        whatif_doubt_first_errors(s);
    if (counted->refusal) {
        note =
            whatif_note(&s->plan.notes, s->arena,
                        needs_samples ? FIRST_ERRORS : "whether the series of errors begin at 0",
                        arena_printf(s->arena, "the store refused a query: %s", counted->refusal));
        if (note)
            note->is_simplified = true;
    } else if (needs_samples && counted->samples == FIRST_SAMPLES_NOT_ASKED) {
        whatif_note(&s->plan.notes, s->arena, FIRST_ERRORS,
                    "the history was fetched with rate() alone; --prometheus with --refresh "
                    "fetches it again");
    } else if (is_by_increase && !series->counts_natively && whatif_has_new_series(&s->plan)) {
        whatif_note(&s->plan.notes, s->arena, FIRST_ERRORS,
                    "an older version fetched the history; --prometheus with --refresh fetches it "
                    "again");
    }
}
