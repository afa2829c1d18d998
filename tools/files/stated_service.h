/* tools/files/stated_service.h — what .coalmine.yaml and the options say about the service. */
#ifndef COALMINE_FILES_STATED_SERVICE_H
#define COALMINE_FILES_STATED_SERVICE_H

#include "tools/args/args.h"
#include "tools/scenario/healthy.h"

/* Set the request rate and the scrape interval that .coalmine.yaml has, if it has them. */
void stated_service_of_config(const struct args *a, struct healthy_service *h);
/* Check for --scrape-interval 0, with which random releases count every request of a window. */
bool stated_service_has_exact_windows(const struct args *a);
/* Return the scrape interval of a scenario: from --scrape-interval, .coalmine.yaml, or assumed. */
ms_t stated_service_scrape_ms(const struct args *a);
/*
 * Set the request rate and the scrape interval from --rps and --scrape-interval, or else from
 * .coalmine.yaml. An interval of 0 is not stored. Returns false after a usage error.
 */
bool stated_service_read(const struct args *a, struct healthy_service *h);

#endif
