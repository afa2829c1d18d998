/* adapters/git/host.h — what differs between GitHub and GitLab, and what both use. Internal. */
#ifndef COALMINE_GIT_HOST_H
#define COALMINE_GIT_HOST_H

#include "adapters/base/json_build.h"
#include "adapters/base/url.h"
#include "adapters/git/revert.h"

/*
 * The API of one Git host. Functions that return JSON return NULL after a failure. The caller frees
 * the JSON.
 */
struct git_host {
    const char *name, *public_host;
    struct http_header version; /* names the version of the API, unless its addresses do */
    /* Members of answers, as for git_member(). */
    const char *commit_id, *commit_date, *commit_parent, *request_base, *request_url;
    const char *(*api_of)(struct git *g, const struct url *url, const char *project);
    /* Commits that lead to `from`, newest first; with a path, only those that changed it. */
    cJSON *(*list_commits)(struct git *g, const char *from, const char *path, int count);
    cJSON *(*requests_of_commit)(struct git *g, const char *commit);
    /* Compare `before` and `after`: fill in the rest of the release, or its refusal. */
    bool (*compare)(struct git *g, struct git_release *release);
    cJSON *(*list_requests)(struct git *g, const char *branch);
    /* Afterwards the branch exists and has the revert. */
    bool (*make_branch)(struct git *g, const struct git_revert *revert, const char *branch);
    cJSON *(*open_request)(struct git *g, const struct git_revert *revert, const char *branch);
};
extern const struct git_host git_github, git_gitlab;

/*
 * GET the formatted path below g->api, or POST `body` to it if `body` is not NULL. Frees `body`.
 * Returns the JSON of a 2xx answer, which the caller frees, or NULL with the reason in g->error.
 */
cJSON *git_call(struct git *g, cJSON *body, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/*
 * Return the string in `v` at a path such as "tree.sha", or NULL. A list stands for its first item.
 */
const char *git_member(const cJSON *v, const char *path);
/*
 * Copy the string at `path` of `answer` into the arena, and free the answer. Returns NULL, with the
 * reason in g->error, if the string or the answer is missing.
 */
const char *git_text(struct git *g, cJSON *answer, const char *path);
/*
 * Escape `text` as a value in a URL's query. The result also suits one segment of a path, unless
 * `text` has spaces, which become "+".
 */
const char *git_escaped(struct git *g, const char *text);
/* Set g->error, and return false. NULL stands for "out of memory". */
bool git_fail(struct git *g, const char *error);
bool git_check_hash(struct git *g, const char *hash);
/* Is this file the path itself, or below it? */
bool git_is_within(const char *file, const char *path);
/* The message of the commit that reverts. */
cJSON *git_message(const struct git_revert *revert);

#define GIT_SAME "the commits since the primary's version leave the path as it was"

#endif
