#include "tools/files/stated_service.h"

#include <string.h>

#include "adapters/manifest/spelling.h"
#include "engine/num.h"
#include "tools/files/inputs.h"

#define CONFIG_FILE ".coalmine.yaml"
#define RPS_MAX 1e9
#define CONFIG_RPS_MAX 1e6 /* every command can simulate that many */

void stated_service_of_config(const struct args *a, struct healthy_service *h)
{
    struct check_config config = {0};
    struct check *c = check_new(NULL);

    if (c) /* whoever reads the manifests reports the mistakes of this file */
        (void)inputs_configure(c, a, &config);
    check_free(c);
    if (config.rps > 0) {
        h->rps = config.rps < CONFIG_RPS_MAX ? config.rps : CONFIG_RPS_MAX;
        h->rps_from = CONFIG_FILE;
        h->rps_is_of_config = true;
    }
    if (config.scrape_ms > 0) {
        h->scrape_ms = config.scrape_ms;
        h->scrape_from = CONFIG_FILE;
    }
}

bool stated_service_has_exact_windows(const struct args *a)
{
    const char *scrape = args_get(a, "scrape-interval", NULL);
    ms_t ms;

    return scrape && spelling_length(scrape, &ms) && ms == 0;
}

static bool parse_scrape(const char *text, ms_t *ms)
{
    return spelling_length(text, ms) && *ms >= 1000;
}

ms_t stated_service_scrape_ms(const struct args *a)
{
    struct healthy_service stated = {0};
    ms_t ms;

    if (parse_scrape(args_get(a, "scrape-interval", "0"), &ms))
        return ms;
    stated_service_of_config(a, &stated);
    return healthy_scrape_ms(&stated);
}

bool stated_service_read(const struct args *a, struct healthy_service *h)
{
    const char *rps = args_get(a, "rps", NULL), *scrape = args_get(a, "scrape-interval", NULL);

    stated_service_of_config(a, h);
    if (stated_service_has_exact_windows(a)) /* a single release always has scrapes */
        scrape = NULL;
    if (rps && !(num_parse(rps, strlen(rps), &h->rps) && h->rps > 0 && h->rps <= RPS_MAX)) {
        usage_error(a, "--rps takes a number above 0, up to a billion, not '%s'", rps);
        return false;
    }
    if (scrape && !parse_scrape(scrape, &h->scrape_ms)) {
        usage_error(a, "--scrape-interval takes 0 or a duration of at least 1s, not '%s'", scrape);
        return false;
    }
    if (rps) {
        h->rps_from = "--rps";
        h->rps_is_of_config = false;
    }
    if (scrape)
        h->scrape_from = "--scrape-interval";
    return true;
}
