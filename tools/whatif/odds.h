/*
 * tools/whatif/odds.h — the odds beside the verdict of a single release. That release has the
 * expected values of its traffic, and real requests are random.
 */
#ifndef COALMINE_WHATIF_ODDS_H
#define COALMINE_WHATIF_ODDS_H

#include "tools/whatif/args.h"

struct odds {
    uint64_t runs, promoted, rolled_back; /* runs 0 = not known */
};

/*
 * Count the verdicts of many runs, with random requests, of the release that the options of
 * `simulate` describe. The result's `runs` is 0 if the odds cannot be computed. If a
 * limit is the reason, `*reterr` names it.
 */
struct odds odds_of_options(const struct args *args, const struct manifests *files,
                            const struct document *canary, const char *provider,
                            const char **reterr);
/* Does more than one run in a hundred end differently than the single release did? */
bool odds_matter(const struct odds *o, enum phase verdict);
/* Append the sentence "chance decides: …", without a newline. */
void odds_say(struct strbuf *out, const struct odds *o);
/* Append the odds as a JSON object. */
void odds_write_json(struct strbuf *out, const struct odds *o);

#endif
