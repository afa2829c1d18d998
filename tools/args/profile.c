#include "tools/args/profile.h"

#include <string.h>

#include "tools/args/installed.h"
#include "adapters/base/diag.h"

const char *profile_name(struct deviations deviations)
{
    if (deviations_decide_alike(deviations, PROFILE_DEFAULT))
        return "default";
    return deviations_decide_alike(deviations, PROFILE_FLAGGER_1_44) ? "flagger-1.44" : "custom";
}

static bool unknown_name(const struct args *a, const char *option, const char *name, unsigned known)
{
    const char *names[DEVIATION_COUNT + 1];
    enum deviation unused;

    if (deviation_find(name, &unused)) {
        usage_error(
            a, "--%s=%s: affects objects in a cluster, so only 'operator' and 'render' accept it",
            option, name);
        return false;
    }
    for (unsigned d = 0; d < known; d++)
        names[d] = deviation_name((enum deviation)d);
    names[known] = NULL;
    const char *near = nearest_name(name, strlen(name), names);
    if (near) {
        usage_error(a, "--%s=%s: no such deviation; did you mean %s?", option, name, near);
    } else {
        struct strbuf placed = STRBUF_INIT;
        usage_error(a, "--%s=%s: no such deviation; they are listed in %s", option, name,
                    installed_text(&placed, "docs/reference/deviations.md"));
        strbuf_release(&placed);
    }
    return false;
}

/*
 * Apply the options to `set`. `known` is how many deviations of the table the verb takes, all or
 * those of decisions. Returns the index of the first option with another name, or their count.
 */
static size_t apply_options(const struct args *a, unsigned known, struct deviations *set)
{
    const char *profile = args_get(a, "profile", NULL);

    if (profile)
        *set = strcmp(profile, "flagger-1.44") == 0 ? PROFILE_FLAGGER_1_44 : PROFILE_DEFAULT;
    for (size_t i = 0; i < a->option_count; i++) {
        const char *option = a->options[i].option->name, *name = a->options[i].value;
        bool deviate = strcmp(option, "deviate") == 0;
        enum deviation d;

        if (!deviate && strcmp(option, "comply") != 0)
            continue;
        if (!deviation_find(name, &d) || d >= known)
            return i;
        *set = deviate ? deviations_with(*set, d) : deviations_without(*set, d);
    }
    return a->option_count;
}

static bool read_options(const struct args *a, unsigned known, struct deviations *set)
{
    const size_t i = apply_options(a, known, set);

    return i == a->option_count ||
           unknown_name(a, a->options[i].option->name, a->options[i].value, known);
}

bool profile_has(const struct args *a, enum deviation d)
{
    struct deviations set = PROFILE_DEFAULT;

    (void)apply_options(a, DEVIATION_COUNT, &set);
    return deviations_have(&set, d);
}

bool profile_of(const struct args *a, struct deviations base, struct deviations *ret_deviations,
                const char **ret_name)
{
    if (!read_options(a, DECISION_COUNT, &base))
        return false;
    *ret_deviations = base;
    if (ret_name)
        *ret_name = profile_name(base);
    return true;
}

bool profile_is_given(const struct args *a)
{
    return args_has(a, "profile") || args_has(a, "deviate") || args_has(a, "comply");
}

bool profile_of_cluster(const struct args *a, struct deviations *ret_deviations)
{
    struct deviations set = PROFILE_DEFAULT;

    if (!read_options(a, DEVIATION_COUNT, &set))
        return false;
    *ret_deviations = set;
    return true;
}
