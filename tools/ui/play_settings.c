#include "tools/ui/play_settings.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "tools/scenario/scenario.h"
#include "tools/ui/play_parts.h"

#define LINK "the link"
#define SCRAPE_MS_MAX INT32_MAX

/* ---- building ---- */

/* List the deviations of decisions that `a` has and `b` lacks. Returns NULL if there are none. */
static cJSON *build_extra(struct deviations a, struct deviations b)
{
    cJSON *names = NULL;

    for (enum deviation d = 0; (unsigned)d < DECISION_COUNT; d++) {
        if (!deviations_have(&a, d) || deviations_have(&b, d))
            continue;
        names = names ? names : build_list(NULL);
        build_append(names, build_str(deviation_name(d)));
    }
    return names;
}

cJSON *play_profile_build(struct deviations deviations)
{
    unsigned count = 0;

    for (enum deviation d = 0; (unsigned)d < DECISION_COUNT; d++)
        count += deviations_have(&deviations, d);

    const bool is_near_flagger = 2 * count < DECISION_COUNT;
    const struct deviations base = is_near_flagger ? PROFILE_FLAGGER_1_44 : PROFILE_DEFAULT;

    return build_object("profile", build_str(is_near_flagger ? "flagger-1.44" : "default"),
                        "deviate", build_extra(deviations, base), "comply",
                        build_extra(base, deviations), NULL);
}

cJSON *play_settings_build(struct deviations deviations, const struct healthy_service *stated,
                           const char *ns)
{
    cJSON *settings = play_profile_build(deviations);
    cJSON *rps = stated && stated->rps_from ? cJSON_CreateNumber(stated->rps) : NULL;
    cJSON *scrape_ms = stated && stated->scrape_from ? build_int(stated->scrape_ms) : NULL;

    build_set(settings, "namespace", build_str(or_default(ns, "default")));
    build_set(settings, "stated", build_object("requests", rps, "scrapeMs", scrape_ms, NULL));
    return settings;
}

/* ---- reading ---- */

/* Turn the deviations in `names` on or off. Returns false unless it lists only such names. */
static bool read_switches(struct deviations *set, const cJSON *names, bool on)
{
    if (!cJSON_IsArray(names))
        return names == NULL;
    for (const cJSON *name = names->child; name; name = name->next) {
        enum deviation d;

        if (!cJSON_IsString(name) || !deviation_find(name->valuestring, &d) ||
            (unsigned)d >= DECISION_COUNT)
            return false;
        *set = on ? deviations_with(*set, d) : deviations_without(*set, d);
    }
    return true;
}

/* Replace what this folder's .coalmine.yaml states. Returns false if a value is out of range. */
static bool read_stated(struct healthy_service *h, const cJSON *stated)
{
    const struct healthy_service own = *h;
    double rps, scrape_ms;

    if (!cJSON_IsObject(stated) || !play_number(stated, "requests", PLAY_RPS_MAX, 0, &rps) ||
        !play_number(stated, "scrapeMs", SCRAPE_MS_MAX, 0, &scrape_ms))
        return false;
    *h = (struct healthy_service){
        .rps = rps, .rps_is_of_config = rps > 0, .scrape_ms = (ms_t)scrape_ms};
    if (h->rps > 0)
        h->rps_from = h->rps == own.rps ? own.rps_from : LINK;
    if (h->scrape_ms > 0)
        h->scrape_from = h->scrape_ms == own.scrape_ms ? own.scrape_from : LINK;
    return true;
}

const char *play_settings_read(struct playing *p, const cJSON *body)
{
    p->ns = json_str(body, "namespace");
    if (!profile_find(json_str_or(body, "profile", "default"), &p->deviations))
        return "`profile` must be default or flagger-1.44";
    if (!read_switches(&p->deviations, json_get(body, "deviate"), true) ||
        !read_switches(&p->deviations, json_get(body, "comply"), false))
        return "`deviate` and `comply` must be lists of the names of deviations";
    if (json_get(body, "stated") && !read_stated(&p->healthy, json_get(body, "stated")))
        return "`stated` must be an object, with `requests` from 0 to 1000000 and `scrapeMs` from "
               "0 to 2147483647";
    return NULL;
}
