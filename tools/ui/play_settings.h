/*
 * tools/ui/play_settings.h — what options and .coalmine.yaml add to the text in the editor. The
 * dashboard sends these settings back with each simulation, and puts them into its links. So a link
 * gives the same result in another folder.
 */
#ifndef COALMINE_UI_PLAY_SETTINGS_H
#define COALMINE_UI_PLAY_SETTINGS_H

#include "adapters/base/json.h"
#include "engine/deviation.h"

struct healthy_service;
struct playing;

/* Build an object with `profile`, `deviate` and `comply`, as a scenario file has them. */
cJSON *play_profile_build(struct deviations deviations);
/* Build the settings as members of a request to simulate. `stated` and `ns` may be NULL. */
cJSON *play_settings_build(struct deviations deviations, const struct healthy_service *stated,
                           const char *ns);
/* Read the settings of a request into `p`. Returns NULL, or what is wrong with them. */
const char *play_settings_read(struct playing *p, const cJSON *body);

#endif
