/* Troubles with pods that say nothing against a version, and with pods that do not run it. */
#include "testbed/swarm/draft.h"

/* Jobs and another Deployment have the target's label, and both versions restart now and then. */
void trouble_harmless_pods(struct draft *d)
{
    static const char *const actions[] = {"canary: job", "canary: job", "canary: exit",
                                          "canary: crash-one, primary: crash-one"};
    int64_t at = draft_under_way(d);

    d->calm = d->good = false;
    if (draft_chance(d, 40))
        strbuf_adds(&d->documents,
                    "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: mailer}, spec: "
                    "{selector: {matchLabels: {app: podinfo, role: mailer}}, template: {metadata: "
                    "{labels: {app: podinfo, role: mailer, test/ready: never}}, spec: {containers: "
                    "[{name: c, image: \"mailer:1\"}]}}}}\n");
    if (draft_chance(d, 20))
        draft_item(&d->annotations, "coalmine.dev/restarts: ignore");
    for (int64_t times = draft_between(d, 1, 5); times > 0; times--) {
        const char *action = actions[draft_between(d, 0, 3)];

        draft_happen(d, at, "pods: {%s}", action);
        at += draft_between(d, 20000, 120000);
    }
}

/* A config is edited while the target has pods: those of a release, or idle ones from a sync. */
void trouble_config_under_pods(struct draft *d)
{
    int64_t at = draft_under_way(d);

    d->config = true;
    d->calm = d->good = false;
    if (draft_chance(d, 30)) {
        at += 1800000;
        draft_happen(d, at - 100000, "scale: %d", (int)d->replicas);
    }
    draft_happen(d, at,
                 "apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: "
                 "{color: violet}}");
}

/*
 * Turn a primary that has lost its pods into a crash loop. One of its pods is ready now and then,
 * but never for its minReadySeconds. Half of the Deployments with several pods have none, so their
 * pod counts as available at once.
 */
void draw_crash_loop(struct draft *d)
{
    const int64_t min_ready_s = d->interval_s / 2 + 2;
    int64_t at = d->primary_falls_ms;

    if (at == 0 || d->in_place || draft_chance(d, 30))
        return;
    for (int64_t times = draft_between(d, 2, 6); times > 0; times--) {
        at += draft_between(d, 10000, 160000);
        draft_happen(d, at, "pods: {primary: up}");
        draft_happen(d, at, "pods: {primary: 1}");
        at += draft_between(d, 2000, (min_ready_s - 1) * 1000);
        draft_happen(d, at, "pods: {primary: down}");
    }
    if (d->replicas < 2 || draft_chance(d, 50))
        strbuf_addf(&d->documents,
                    "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: "
                    "{minReadySeconds: %d}}\n",
                    (int)min_ready_s);
}
