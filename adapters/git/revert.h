/*
 * adapters/git/revert.h — asks GitHub or GitLab, by a pull request, to undo a failed release.
 *
 * The release is what reached one path of the deployed branch between two times (release.c). Its
 * revert goes onto a branch of its own, which starts at the release's last commit and is named
 * after it. No other branch is ever written. Each step first looks whether it is done already, so
 * all of this can be repeated after a crash, or by several Canaries, and still makes one request.
 */
#ifndef COALMINE_GIT_REVERT_H
#define COALMINE_GIT_REVERT_H

#include "adapters/base/arena.h"
#include "adapters/http/http.h"

/* The repository to revert in, and its token, from the user's Secret. An absent setting is "". */
struct git_settings {
    const char *repository; /* "https://github.com/acme/deploy" */
    const char *token;
    const char *provider; /* "github" or "gitlab"; needed for other hosts than theirs */
    const char *branch;   /* the one that is deployed; otherwise the default branch */
};

/*
 * A client for one repository. Texts live in the arena. After a function has returned false,
 * `error` says why.
 */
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

#define GIT_CHANGES_MAX 50 /* commits of one release, and files that they change */

struct git_release {
    /* The caller fills these. Both times are of the wall clock. */
    const char *path;
    int64_t primary_ms; /* when the release of the primary's version began */
    int64_t began_ms;   /* when the failed release began */

    const char *refusal;        /* why nothing may be reverted; if NULL, the rest is set */
    const char *before, *after; /* the branch just before the release, and its last commit */
    bool changes_others;        /* other paths changed between the two, and must stay as they are */
    /* For GitLab: the release's commits, newest first, and the files of the path that they touch.
     */
    const char *commits[GIT_CHANGES_MAX], *files[GIT_CHANGES_MAX];
    size_t commit_count, file_count;
};

struct git_revert {
    const struct git_release *release;
    const char *title, *text; /* the text is Markdown */
};

/* Check the settings, and find the default branch if they name none. */
bool git_open(struct git *g, struct arena *arena, const struct http_client *http,
              const struct git_settings *settings);
/*
 * Find the failed release's commits in the deployed branch, and fill in `release`. If they must not
 * be reverted, set release->refusal and still return true. Returns false on an error, see g->error.
 */
bool git_find_release(struct git *g, struct git_release *release);
/* Open a pull request for the revert, or find the existing one, even if it is closed. */
bool git_request_revert(struct git *g, const struct git_revert *revert, const char **ret_url);

#endif
