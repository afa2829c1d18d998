/*
 * A GitHub for lives, and the rule that a revert request undoes the failed release and only that.
 *
 * Each Canary has the repository https://git.test/acme/NAME. Its first commit is from before the
 * life, and each `deploy` is one more. Commit n and its tree both have the hash n + 1.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "testbed/story/rules_parts.h"

#define REPOSITORIES "https://git.test/api/v3/repos/acme/"

/* The deploy that made commit n; NULL for the first commit, and past the head. */
static const struct happened *deploy_of(const struct stage *s, const struct watched *w, size_t n)
{
    for (size_t i = 0; n > 0 && i < s->past_count; i++) {
        const struct story_event *e = s->past[i].event;

        if (e->action == ACTION_DEPLOY && e->text && strcmp(e->text, s->past[i].version) != 0 &&
            strcmp(stage_canary_name(s, e->canary), w->name) == 0 && --n == 0)
            return &s->past[i];
    }
    return NULL;
}

static size_t head_of(const struct stage *s, const struct watched *w)
{
    size_t n = 0;

    while (deploy_of(s, w, n + 1))
        n++;
    return n;
}

static const char *version_of(const struct stage *s, const struct watched *w, size_t n)
{
    const struct happened *deploy = deploy_of(s, w, n > 0 ? n : 1);

    return deploy == NULL ? "" : n > 0 ? deploy->event->text : deploy->version;
}

static cJSON *hash_of(size_t n)
{
    return build_strf("%040zx", n + 1);
}

/* A text that is no hash names the branch. */
static size_t commit_at(const struct stage *s, const struct watched *w, const char *text)
{
    return *text == '0' ? (size_t)strtoull(text, NULL, 16) - 1 : head_of(s, w);
}

static cJSON *commit_json(const struct stage *s, const struct watched *w, size_t n)
{
    const struct clock *clock = simworld_clock(s->world);
    const struct happened *deploy = deploy_of(s, w, n);
    char date[KUBE_TIME_MAX];

    kube_time_format(date, clock->wall_ms(clock->self) - stage_now(s) +
                               (deploy ? deploy->at_ms : -DAY_MS));
    return build_object(
        "sha", hash_of(n), "tree", build_object("sha", hash_of(n), NULL), "commit",
        build_object("committer", build_object("date", build_str(date), NULL), NULL), "parents",
        build_list(n > 0 ? build_object("sha", hash_of(n - 1), NULL) : NULL, NULL), NULL);
}

/* ---- the rule ---- */

/* Can only its metrics fail a check? */
static bool is_judged_by_metrics(const struct stage *s, const struct watched *w)
{
    struct story_asked a = asked_by(s, w);

    return !release_has(s, PODS_FALL) && !asked_has_hook(&a, "rollout") &&
           !asked_has_hook(&a, "pre-rollout");
}

/* The operator dates the first version by the end of the installation, and may miss such a commit.
 */
static bool was_pushed_while_installing(const struct stage *s, const struct watched *w)
{
    const struct happened *first = deploy_of(s, w, 1);

    return first && *first->release == '\0';
}

static void judge_commit(struct stage *s, struct watched *w, const cJSON *commit)
{
    const cJSON *parent = cJSON_GetArrayItem(json_get(commit, "parents"), 0);
    const char *restored = version_of(s, w, commit_at(s, w, json_text(commit, "tree")));

    if (!cJSON_IsString(parent) || commit_at(s, w, parent->valuestring) != head_of(s, w))
        rule_broken(s, RULE_REVERT, w, "the revert is not of the newest commit");
    else if (strcmp(restored, w->seen.version[SIDE_PRIMARY]) != 0 && !w->seen.alike &&
             !was_pushed_while_installing(s, w))
        rule_broken(s, RULE_REVERT, w, "the revert restores %s, and the primary runs %s", restored,
                    w->seen.version[SIDE_PRIMARY]);
    else if (!w->progress.was_bad && is_judged_by_metrics(s, w))
        rule_broken(s, RULE_REVERT, w, "a version is reverted that has failed no check");
}

/* A member that is taken back gives up the check that it is in, which may have been its last. */
void git_at_end(struct stage *s, const struct watched *w)
{
    const char *secret = json_str(annotations_of(s, w), "coalmine.dev/git-secret");
    bool is_owed = secret && story_get(s->k, "", "secrets", secret) &&
                   strcmp(w->seen.phase, "Failed") == 0 && head_of(s, w) > 0 &&
                   w->pushed_ms < w->progress.began_ms &&
                   w->progress.taken_back_ms < w->progress.began_ms &&
                   strcmp(w->seen.version[SIDE_CANARY], w->seen.version[SIDE_PRIMARY]) != 0 &&
                   w->checks.bad >= asked_by(s, w).threshold;

    if (is_owed && !was_pushed_while_installing(s, w) && w->progress.reverted != head_of(s, w) &&
        !release_has(s, BY_HAND | COMMANDS | PODS_FALL) && !refusals_of(s).any)
        rule_broken(s, RULE_REVERT, w, "its checks have failed, and no revert is requested");
}

/* ---- the API ---- */

/* What follows `begin` in `text`, or NULL. */
static const char *behind(const char *text, const char *begin)
{
    return strncmp(text, begin, strlen(begin)) == 0 ? text + strlen(begin) : NULL;
}

static cJSON *request_json(void)
{
    return build_object("html_url", build_str("https://git.test/acme/pull/1"), NULL);
}

static cJSON *answer_read(const struct stage *s, const struct watched *w, const char *path)
{
    const char *from = behind(path, "/commits?sha="), *commit = behind(path, "/git/commits/");
    const char *file = json_text(annotations_of(s, w), "coalmine.dev/git-path");

    if (*path == '\0')
        return build_object("default_branch", build_str("main"), NULL);
    if (from) /* a page may be shorter than asked for */
        return build_list(commit_json(s, w, commit_at(s, w, from)), NULL);
    if (commit)
        return commit_json(s, w, commit_at(s, w, commit));
    if (behind(path, "/commits/")) /* no commit has come by a request */
        return build_list(NULL);
    if (behind(path, "/compare/"))
        return build_object(
            "files", build_list(build_object("filename", build_str(file), NULL), NULL), NULL);
    if (behind(path, "/pulls?"))
        return build_list(w->progress.reverted == head_of(s, w) ? request_json() : NULL, NULL);
    return NULL;
}

static cJSON *answer_write(struct stage *s, struct watched *w, const char *path, const cJSON *body)
{
    if (strcmp(path, "/pulls") == 0) {
        if (w->progress.reverted == head_of(s, w))
            rule_broken(s, RULE_REVERT, w, "a second request reverts the same commit");
        w->progress.reverted = head_of(s, w);
        stage_tell(s, "%s: a revert is requested", w->name);
        return request_json();
    }
    if (strcmp(path, "/git/commits") == 0)
        judge_commit(s, w, body);
    return build_object("sha", build_str("revert"), "object",
                        build_object("sha", build_str("revert"), NULL), NULL);
}

bool git_is_asked(const struct http_request *req)
{
    return behind(req->url, REPOSITORIES) != NULL;
}

int git_answer(struct stage *s, const struct http_request *req, struct http_response *response)
{
    cJSON *body = req->body ? json_parse(req->body, req->body_len, NULL) : NULL, *answer = NULL;
    char *text;
    int code;

    for (size_t i = 0; i < s->watched_count; i++) {
        const char *path = behind(req->url + strlen(REPOSITORIES), s->watched[i].name);

        if (path && (*path == '\0' || *path == '/'))
            answer = body ? answer_write(s, &s->watched[i], path, body)
                          : answer_read(s, &s->watched[i], path);
    }
    text = answer ? json_print(answer) : NULL;
    code = simworld_respond(response, text ? 200 : 404, "application/json", text ? text : "{}",
                            strlen(text ? text : "{}"));
    free(text);
    json_free(answer);
    json_free(body);
    return code;
}
