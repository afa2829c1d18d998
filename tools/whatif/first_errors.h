/*
 * tools/whatif/first_errors.h — how much a forecast depends on the errors that rate() never sees.
 *
 * The model loses the first errors of one series in each new pod (sim/models/new_series.c). Each
 * route, caller and status is a further series, and the files do not tell how many there are. So
 * bad releases run again with many series and with none, and the commands say if that matters.
 */
#ifndef COALMINE_WHATIF_FIRST_ERRORS_H
#define COALMINE_WHATIF_FIRST_ERRORS_H

#include "tools/whatif/whatif.h"

/*
 * Find the bad release that depends most on lost errors, among the `count` results of one setting.
 * The result's `matter` is false if none moves by ten points.
 */
struct first_errors first_errors_of_rows(const struct whatif_plan *plan,
                                         const struct whatif_result *results, size_t count);
/*
 * Replace `*worst` if a release with the error rate `errors` depends more on lost errors. `caught`
 * is the share of such releases that the command reports. The plan has one setting and one rate.
 */
void first_errors_try(struct first_errors *worst, const struct whatif_plan *plan, double errors,
                      double caught);

/* Append the figures and the remedy as sentences, without a newline. Nothing unless they matter. */
void first_errors_say(struct strbuf *out, const struct first_errors *f,
                      const struct whatif_source *source);
/* Append sentences on which errors are lost, and a space. */
void first_errors_say_loss(struct strbuf *out, bool starts_are_subtracted);
/* Append a sentence on how the Canary could count its errors without that loss. */
void first_errors_say_remedy(struct strbuf *out, const struct whatif_source *source,
                             bool starts_are_subtracted);
/* Append the figures and the sentences as `,"firstErrors":{…}`. */
void first_errors_write_json(struct strbuf *out, const struct first_errors *f,
                             const struct whatif_source *source);

#endif
