/* adapters/git/host.h — what differs between GitHub and GitLab, and what both use. Internal. */
#ifndef COALMINE_GIT_HOST_H
#define COALMINE_GIT_HOST_H

#include "adapters/base/json_build.h"
#include "adapters/base/url.h"
#include "adapters/git/revert.h"

/* Functions that return JSON return NULL after a failure. The caller frees it. */
struct git_host {
    const char *name, *public_host;
    /* Members of answers, as for git_text(). */
    const char *commit_id, *commit_date, *request_url;
    const char *(*api_of)(struct git *g, const struct url *url, const char *project);
    cJSON *(*list_commits)(struct git *g, const char *path);
    /* Replace a commit and its date by the merge that brought it. NULL = the list has merges. */
    bool (*find_merge)(struct git *g, const char **commit, const char **date);
    cJSON *(*list_requests)(struct git *g, const char *branch);
    /* Afterwards the branch exists and has the revert. */
    bool (*make_branch)(struct git *g, const struct git_revert *revert, const char *branch);
    cJSON *(*open_request)(struct git *g, const struct git_revert *revert, const char *branch);
};
extern const struct git_host git_github, git_gitlab;

/* GET a path below g->api, or POST `body`, which is taken over. NULL unless the answer is 2xx. */
cJSON *git_call(struct git *g, cJSON *body, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/*
 * A text of an answer, by a path such as "tree.sha"; a list stands for its first item. Frees the
 * answer. NULL, with g->error, if the text or the answer is missing.
 */
const char *git_text(struct git *g, cJSON *answer, const char *path);
/* As one part of a path or a query. */
const char *git_escaped(struct git *g, const char *text);

#endif
