/*
 * tests/support/git_host.h — a stand-in for GitHub and GitLab on loopback, with the repository
 * acme/deploy. It keeps commits, branches and requests.
 *
 * Paths, parameters, defaults, status codes and the shapes of errors follow GitHub's OpenAPI
 * description and GitLab's doc/api. Answers hold only the members that Coalmine reads.
 */
#ifndef COALMINE_TESTS_SUPPORT_GIT_HOST_H
#define COALMINE_TESTS_SUPPORT_GIT_HOST_H

#include "adapters/base/json.h"
#include "adapters/http/server.h"

#define GIT_HOST_TOKEN "token-of-the-stand-in"

struct git_host_state {
    struct server *server;
    /* By hash: {tree, parent, path, date}. A merge has its `second` parent. A commit that came by
     * a request has the request's last commit on trunk, and its time: `landed`, `landed_at`. */
    cJSON *commits;
    cJSON *branches; /* by name: a hash. The default branch is trunk. */
    cJSON *requests; /* [{from, into, text, closed}] */
    int calls;
    int duplicates;       /* branches and requests that were refused because they exist */
    int refuses;          /* answer everything with this status; 0 = do not */
    const char *limit[2]; /* ... and with this header and value of a rate limit */
    bool read_only;       /* the token may not write */
};

void git_host_start(struct git_host_state *h);
void git_host_stop(struct git_host_state *h);
/* Somebody pushes a change of this path to trunk. Returns its hash. */
const char *git_host_push(struct git_host_state *h, const char *tree, const char *path,
                          const char *date);

enum git_merge { GIT_MERGE_COMMIT, GIT_SQUASH, GIT_REBASE };
/*
 * Somebody merges a request into trunk. Two of its commits change the path and a third does not,
 * which leaves `tree`. Returns the last commit of trunk's own line that changed the path.
 */
const char *git_host_merge(struct git_host_state *h, enum git_merge how, const char *tree,
                           const char *path, const char *written, const char *merged);

#endif
