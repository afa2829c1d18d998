/*
 * adapters/base/denial.h — the sentences with which the operator or a load tester denies a request.
 *
 * Each names the setting that allows the request. A dashboard without a login shows these sentences
 * although it hides all other errors, so a new one needs a place in the table of denial.c.
 */
#ifndef COALMINE_BASE_DENIAL_H
#define COALMINE_BASE_DENIAL_H

#include "adapters/base/arena.h"

#define DENIED_LOOPBACK                                                                            \
    "this is a port of the operator's own pod; add --allow-loopback=%d to the operator's options " \
    "(the chart's value extraArgs)"

#define SHARING_SETTING "the chart's value sharedNamespaces (--shared-namespaces)"
#define DENIED_CREDENTIALS "its credentials are not shared; add %s to " SHARING_SETTING
#define DENIED_QUERY "only a shared template may do that; add %s to " SHARING_SETTING

#define DENIED_TOKEN                                                                               \
    "the load tester needs its token; write it as the password in the webhook's URL"
#define DENIED_NAMESPACE                                                                           \
    "the load tester does not serve this namespace; add it to the value cmd.namespaceRegexp of "   \
    "the load tester's chart"
#define DENIED_NOT_LOCAL                                                                           \
    "the load tester serves only localhost; install it with its chart, or start it with "          \
    "--key-file, --token or --address"
#define DENIED_KEY_FILE "the load tester cannot read its --key-file; restart it"
#define DENIED_SIGNATURE                                                                           \
    "the load tester refuses the signature. If its key is new, wait. If the URL redirects, write " \
    "the final one. If a proxy changes the path, or it runs in another cluster, give it a token"
#define DENIED_KEY_UNNAMED "the load tester asks for a signature, but names no Secret with its key"
#define DENIED_KEY_MISSING                                                                         \
    "the load tester's key is not in the Secret %s of this cluster; apply its chart again, or "    \
    "give it a token if it runs in another cluster"
#define DENIED_KEY_FORBIDDEN                                                                       \
    "signing for the load tester needs permission to get the Secret %s; grant that, or give the "  \
    "load tester a token"
#define DENIED_KEY_UNREAD "cannot read the load tester's key in the Secret %s: %s"

/*
 * Return the length of a subject such as "webhook load: " or "alert provider chat.ops: " at the
 * start of an error, or 0. The operator puts one before every denial.
 */
size_t denial_subject_len(const char *error);
/* Is the webhook `name` the subject of this error? */
bool denial_is_of_webhook(const char *error, const char *name);
/*
 * Return the first `subject_len` bytes of an error, followed by the denial that it has, or by
 * WITHHELD. The sentence is copied from our table, so a server that imitates it adds no text.
 */
const char *denial_without_quotes(struct arena *arena, const char *error, size_t subject_len);

#endif
