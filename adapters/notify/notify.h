/*
 * adapters/notify/notify.h — alerts into chat rooms: Slack, Microsoft Teams, Discord, Rocket.Chat,
 * Google Chat.
 *
 * The address of a chat hook is a secret: whoever has it can post. No text from here holds more of
 * it than scheme and host, unless the caller asks for Flagger's own texts. Source: docs of the
 * AlertProvider; Flagger 1.44 pkg/notifier; recorded in tests/conformance/notifications.jsonl.
 */
#ifndef COALMINE_NOTIFY_NOTIFY_H
#define COALMINE_NOTIFY_NOTIFY_H

#include <stdbool.h>
#include <stddef.h>

#include "adapters/base/arena.h"
#include "adapters/http/http.h"

/* Where alerts go. Borrowed. NULL reads as "". */
struct notify_target {
    const char *type; /* slack discord rocket msteams gchat */
    const char *address;
    const char *token; /* slack only */
    const char *proxy; /* URL, or none: the client's */
    const char *username, *channel;
    bool has_default_channel; /* nobody has named `channel` */
    bool reveal;   /* error texts show the whole address, as Flagger's do */
    bool as_it_is; /* sent once, whatever its length and characters: see deviation deliver-alerts */
    bool outdated; /* the cards and the faith of Flagger 1.44: see deviation current-chats */
};

struct notify_field {
    const char *name, *value;
};
/* Something to click on. */
struct notify_link {
    const char *title, *url;
};
struct notify_message {
    const char *workload, *name_space;
    const char *text;
    const char *severity; /* info warn error */
    const struct notify_field *fields;
    size_t field_count;
    const struct notify_link *links;
    size_t link_count;
};

#define NOTIFY_PAUSE_MAX_S 600 /* a chat that wants more gets its message earlier */

/* NULL when the target can be used, else why not: "provider pagerduty not supported". An empty
 * address can: it sends nothing. */
const char *notify_check(const struct notify_target *t, struct arena *arena);
/*
 * The request of a message, everything in `arena`. Returns 0; -ENOENT when there is nothing to send
 * to (no address); -EINVAL with *reterr; -ENOMEM.
 */
int notify_request(const struct notify_target *t, const struct notify_message *m,
                   struct arena *arena, struct http_request *ret_request, const char **reterr);
/*
 * NULL when the answer says sent, else why not: chats say no in answers of 200, too. *ret_pause_ms:
 * how long to wait before it is sent this again; 0 = that will not help.
 */
const char *notify_answer(const struct notify_target *t, const struct http_response *response,
                          struct arena *arena, int64_t *ret_pause_ms);
/* Send such a request, within five seconds, once. *ret_answered tells a refusal from a server that
 * was not reached. The rest is as for notify_answer. If Rocket.Chat refuses the default channel,
 * the message is sent again without one. */
const char *notify_perform(const struct notify_target *t, const struct http_request *req,
                           const struct http_client *http, struct arena *arena,
                           int64_t *ret_pause_ms, bool *ret_answered);
/* The parts of an address that may be shown: "https://hooks.slack.com/...". */
const char *notify_redact(struct arena *arena, const char *address);

#endif
