/* GitLab's REST API, version 4: commits, branches, and merge requests. */
#include <string.h>

#include "adapters/git/host.h"

static const char *api_of(struct git *g, const struct url *url, const char *project)
{
    return arena_printf(g->arena, "%s://%s/api/v4/projects/%s", url->scheme, url->host,
                        git_escaped(g, project));
}

static cJSON *list_commits(struct git *g, const char *path)
{
    return git_call(g, NULL, "/repository/commits?ref_name=%s&path=%s&first_parent=true&per_page=1",
                    git_escaped(g, g->branch), git_escaped(g, path));
}

static cJSON *list_requests(struct git *g, const char *branch)
{
    return git_call(g, NULL,
                    "/merge_requests?state=all&source_branch=%s&target_branch=%s&per_page=1",
                    git_escaped(g, branch), git_escaped(g, g->branch));
}

/* The branch and the revert are two calls. A branch that is still at the bad commit lacks one. */
static bool make_branch(struct git *g, const struct git_revert *revert, const char *branch)
{
    cJSON *answer = git_call(g, NULL, "/repository/branches/%s", git_escaped(g, branch));
    const char *head;

    if (answer == NULL && g->status == 404)
        answer = git_call(
            g, build_object("branch", build_str(branch), "ref", build_str(revert->commit), NULL),
            "/repository/branches");
    head = git_text(g, answer, "commit.id");
    if (head == NULL || strcmp(head, revert->commit) != 0)
        return head != NULL;
    answer = git_call(g, build_object("branch", build_str(branch), NULL),
                      "/repository/commits/%s/revert", revert->commit);
    return git_text(g, answer, "id") != NULL;
}

static cJSON *open_request(struct git *g, const struct git_revert *revert, const char *branch)
{
    return git_call(g,
                    build_object("title", build_str(revert->title), "description",
                                 build_str(revert->text), "source_branch", build_str(branch),
                                 "target_branch", build_str(g->branch), "remove_source_branch",
                                 build_bool(true), NULL),
                    "/merge_requests");
}

const struct git_host git_gitlab = {
    .name = "gitlab",
    .public_host = "gitlab.com",
    .commit_id = "id",
    .commit_date = "committed_date",
    .request_url = "web_url",
    .api_of = api_of,
    .list_commits = list_commits,
    .list_requests = list_requests,
    .make_branch = make_branch,
    .open_request = open_request,
};
