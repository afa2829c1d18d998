/*
 * adapters/git/revert.h — asks GitHub or GitLab to revert a commit, by a pull request.
 *
 * The revert goes onto a branch of its own, which starts at the bad commit and is named after it.
 * No other branch is ever written. Each step first looks whether it is done already, so all of this
 * can be repeated after a crash, or by several Canaries, and still makes one request.
 */
#ifndef COALMINE_GIT_REVERT_H
#define COALMINE_GIT_REVERT_H

#include "adapters/base/arena.h"
#include "adapters/http/http.h"

/* What users write into their Secret; "" = absent. */
struct git_settings {
    const char *repository; /* "https://github.com/acme/deploy" */
    const char *token;
    const char *provider; /* "github" or "gitlab"; needed for other hosts than theirs */
    const char *branch;   /* the one that is deployed; otherwise the default branch */
};

/* Texts live in the arena. After a function has returned false, `error` says why. */
struct git {
    struct arena *arena;
    const struct http_client *http;
    const struct git_host *host;
    const char *api;   /* the repository's address in the API */
    const char *owner; /* the first part of its path */
    const char *token, *branch;
    int status; /* of the last answer; 0 = there was none */
    const char *error;
    /* A rate limit asks for no call within this time, and for none before that moment. */
    int64_t pause_ms, reset_ms;
};

struct git_revert {
    const char *commit;
    const char *title, *text; /* the text is Markdown */
};

/* Check the settings, and find the default branch if they name none. */
bool git_open(struct git *g, struct arena *arena, const struct http_client *http,
              const struct git_settings *settings);
/* The newest commit that changed this file or folder on the branch, and when it got there. For a
 * request that was merged with a merge commit, it is that commit. */
bool git_last_commit(struct git *g, const char *path, const char **ret_commit, int64_t *ret_at_ms);
/* Open the request, or find the one that exists, even if it is closed. */
bool git_request_revert(struct git *g, const struct git_revert *revert, const char **ret_url);

#endif
