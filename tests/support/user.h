/*
 * tests/support/user.h — a user of the Canary test/podinfo, who looks at `coalmine status` and sends
 * commands while one operator runs in virtual time. New pods take 25 seconds to start.
 */
#ifndef COALMINE_TESTS_USER_H
#define COALMINE_TESTS_USER_H

#include "tests/support/opworld.h"

#define USER_CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define USER_TARGET "/apis/apps/v1/namespaces/test/deployments/podinfo"

/* Run the operator until `acts` has returned. Only `acts` may call the functions below. */
void user_acts(struct opworld *w, void (*acts)(void));
/* Have `hook` see each new pod, and say whether it ever gets ready. */
void user_watches_pods(bool (*hook)(const cJSON *pod));
void user_waits(int64_t ms);
/* Return what `coalmine status podinfo` prints. The text lasts until the next call. */
const char *user_status(void);
/* Wait until that text has these words. Fails the test after 15 minutes. */
void user_awaits(const char *words);
/* Send a command as the CLI does, and wait five seconds for its answer. */
void user_sends(const char *name, const char *command);

#endif
