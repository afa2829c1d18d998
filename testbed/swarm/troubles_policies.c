/* Policies whose selectors have a label that changes with each release, as in many charts. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "testbed/swarm/draft.h"

enum { POLICIES_STREAM = 41, GAP_MS = 5000 };

#define NETWORK_POLICY(name)                                                                       \
    "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: " name "}, spec: "

/* Each is the text before the selector, and the text after it. */
static const char *const policies[][2] = {
    {NETWORK_POLICY("closed") "{podSelector: ", "}}"},
    {NETWORK_POLICY("db") "{podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: ",
     "}]}]}}"},
    {"{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: podinfo}, spec: "
     "{maxUnavailable: 1, selector: ",
     "}}"},
};
enum { POLICY_COUNT = sizeof policies / sizeof *policies };

static void write_policy(size_t index, long version, char out[LINE_MAX])
{
    snprintf(out, LINE_MAX, "%s{matchLabels: {app: podinfo, " VERSION_LABEL ": v%ld}}%s",
             policies[index][0], version, policies[index][1]);
}

/* The version that a line of the timeline deploys, or 0. A revert brings the first one back. */
static long version_of(const struct draft_line *line)
{
    static const char deploy[] = "deploy: v";
    const char *action = strstr(line->text, deploy);

    if (strcmp(line->text, "undo: canary") == 0)
        return 1;
    return action != nullptr ? strtol(action + strlen(deploy), nullptr, 10) : 0;
}

/* It draws from a stream of its own, so the rest of the life is the same without it. */
void draw_policies(struct draft *d, uint64_t seed)
{
    struct rng r = rng_init(seed, 0, POLICIES_STREAM);
    const size_t line_count = d->line_count;
    char policy[LINE_MAX];

    if (d->port == PORT_NONE || d->in_place)
        return;
    for (size_t k = 0; k < POLICY_COUNT; k++) {
        write_policy(k, 1, policy);
        strbuf_addf(&d->documents, "--- %s\n", policy);
    }
    for (size_t i = 0; i < line_count && d->line_count + POLICY_COUNT <= LINES_MAX; i++) {
        const long version = version_of(&d->lines[i]);
        /* The policies come before the Deployment, with it, or after it. */
        const int64_t at_ms = d->lines[i].at_ms + ((int64_t)rng_below(&r, 3) - 1) * GAP_MS;

        for (size_t k = 0; k < POLICY_COUNT && version > 0; k++) {
            write_policy(k, version, policy);
            draft_happen(d, at_ms > 0 ? at_ms : 0, "apply: %s", policy);
        }
    }
}
