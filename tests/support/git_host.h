/*
 * tests/support/git_host.h — a stand-in for GitHub and GitLab on loopback. Behind it is a real
 * repository, acme/deploy, whose default branch is trunk.
 *
 * Paths, parameters, defaults, status codes and the shapes of errors follow GitHub's OpenAPI
 * description and GitLab's doc/api. Answers hold only the members that Coalmine reads.
 */
#ifndef COALMINE_TESTS_SUPPORT_GIT_HOST_H
#define COALMINE_TESTS_SUPPORT_GIT_HOST_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "adapters/http/server.h"

#define GIT_HOST_TOKEN "token-of-the-stand-in"

struct git_host_state {
    struct server *server;
    struct arena *arena; /* holds what git has printed */
    char folder[40];
    cJSON *merged;   /* by hash: when the request that brought this commit was merged */
    cJSON *requests; /* [{from, into, text, closed}] */
    int calls;
    int duplicates;       /* branches and requests that were refused because they exist */
    int refuses;          /* answer everything with this status; 0 = do not */
    const char *limit[2]; /* ... and with this header and value of a rate limit */
    bool read_only;       /* the token may not write */
};

void git_host_start(struct git_host_state *h);
void git_host_stop(struct git_host_state *h);
/*
 * Run a shell command in the repository, where `at SECONDS` sets the time of later commits, counted
 * from 2026-01-01, and `put FILE TEXT` writes a file and commits everything. Returns the output
 * without its last newline, or NULL if the command failed.
 */
const char *git_host_run(struct git_host_state *h, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Say that the commits of a range, such as "@~2..", came by a request merged at this time. */
void git_host_note_merge(struct git_host_state *h, const char *range, int at_s);
/* Merge the newest request into trunk. Returns "FILE:TEXT" for each line of trunk, or "conflict".
 */
const char *git_host_merge_request(struct git_host_state *h);

#endif
