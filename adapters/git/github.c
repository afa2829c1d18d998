/* GitHub's REST API: commits, the Git database, and pull requests. */
#include <string.h>

#include "adapters/git/host.h"

static const char *api_of(struct git *g, const struct url *url, const char *project)
{
    const char *domain = strchr(url->host, '.');

    if (strcmp(url->host, git_github.public_host) == 0 ||
        (domain && strcmp(domain, ".ghe.com") == 0))
        return arena_printf(g->arena, "https://api.%s/repos/%s", url->host, project);
    return arena_printf(g->arena, "%s://%s/api/v3/repos/%s", url->scheme, url->host, project);
}

static cJSON *list_commits(struct git *g, const char *path)
{
    return git_call(g, NULL, "/commits?sha=%s&path=%s&per_page=1", git_escaped(g, g->branch),
                    git_escaped(g, path));
}

/* After a squash or a rebase, the request's last commit is no merge, and may be about anything. */
static bool take_merge(struct git *g, const cJSON *request, const char **commit, const char **date)
{
    const char *last = json_text(request, "merge_commit_sha");
    cJSON *answer;

    *date = git_text(g, build_copy(request), "merged_at");
    if (*date == NULL || *last == '\0' || strcmp(last, *commit) == 0)
        return *date != NULL;
    answer = git_call(g, NULL, "/git/commits/%s", git_escaped(g, last));
    if (answer == NULL)
        return false;
    if (json_count(json_get(answer, "parents")) > 1)
        *commit = git_text(g, build_copy(request), "merge_commit_sha");
    json_free(answer);
    return *commit != NULL;
}

/* The list of commits leaves merges out, and has those of the merged branch instead. */
static bool find_merge(struct git *g, const char **commit, const char **date)
{
    cJSON *requests = git_call(g, NULL, "/commits/%s/pulls?per_page=20", git_escaped(g, *commit));
    const cJSON *r = requests ? requests->child : NULL;
    bool ok;

    while (r && !(json_str(r, "merged_at") &&
                  strcmp(json_text(json_get(r, "base"), "ref"), g->branch) == 0))
        r = r->next;
    ok = r ? take_merge(g, r, commit, date) : requests != NULL;
    json_free(requests);
    return ok;
}

static cJSON *list_requests(struct git *g, const char *branch)
{
    return git_call(g, NULL, "/pulls?state=all&head=%s:%s&base=%s&per_page=1", g->owner,
                    git_escaped(g, branch), git_escaped(g, g->branch));
}

static const char *of_commit(struct git *g, const char *commit, const char *member)
{
    return git_text(g, git_call(g, NULL, "/git/commits/%s", git_escaped(g, commit)), member);
}

/* This API cannot revert. A child of the bad commit with the tree of its parent is the same. */
static const char *make_commit(struct git *g, const struct git_revert *revert)
{
    const char *parent = of_commit(g, revert->commit, "parents.sha");
    const char *tree = parent ? of_commit(g, parent, "tree.sha") : NULL;
    cJSON *body;

    if (tree == NULL)
        return NULL;
    body = build_object(
        "message", build_strf("%s\n\nThis reverts commit %s.", revert->title, revert->commit),
        "tree", build_str(tree), "parents", build_list(build_str(revert->commit), NULL), NULL);
    return git_text(g, git_call(g, body, "/git/commits"), "sha");
}

static bool make_branch(struct git *g, const struct git_revert *revert, const char *branch)
{
    const char *commit;
    cJSON *body;

    if (git_text(g, git_call(g, NULL, "/git/ref/heads/%s", branch), "object.sha"))
        return true;
    commit = g->status == 404 ? make_commit(g, revert) : NULL;
    if (commit == NULL)
        return false;
    body = build_object("ref", build_strf("refs/heads/%s", branch), "sha", build_str(commit), NULL);
    return git_text(g, git_call(g, body, "/git/refs"), "object.sha") != NULL;
}

static cJSON *open_request(struct git *g, const struct git_revert *revert, const char *branch)
{
    return git_call(g,
                    build_object("title", build_str(revert->title), "body", build_str(revert->text),
                                 "head", build_str(branch), "base", build_str(g->branch), NULL),
                    "/pulls");
}

const struct git_host git_github = {
    .name = "github",
    .public_host = "github.com",
    .commit_id = "sha",
    .commit_date = "commit.committer.date",
    .request_url = "html_url",
    .api_of = api_of,
    .list_commits = list_commits,
    .find_merge = find_merge,
    .list_requests = list_requests,
    .make_branch = make_branch,
    .open_request = open_request,
};
