/* GitLab's REST API, version 4: commits, branches, and merge requests. */
#include <stdlib.h>
#include <string.h>

#include "adapters/git/host.h"

#define DIFF_PAGE_SIZE 100
#define DIFF_PAGES_MAX 10
#define TOO_LARGE "the release has more than 50 commits or files, or a commit of 1,000 files"

static const char *api_of(struct git *g, const struct url *url, const char *project)
{
    return arena_printf(g->arena, "%s://%s/api/v4/projects/%s", url->scheme, url->host,
                        git_escaped(g, project));
}

static cJSON *list_commits(struct git *g, const char *from, const char *path, int count)
{
    return git_call(g, NULL, "/repository/commits?ref_name=%s%s%s&first_parent=true&per_page=%d",
                    git_escaped(g, from), path ? "&path=" : "", git_escaped(g, path ? path : ""),
                    count);
}

static cJSON *requests_of_commit(struct git *g, const char *commit)
{
    return git_call(g, NULL, "/repository/commits/%s/merge_requests", commit);
}

/* ---- what the release has changed ---- */

static void add_file(struct git *g, struct git_release *r, const char *file)
{
    if (!git_is_within(file, r->path)) {
        r->changes_others = true;
        return;
    }
    for (size_t i = 0; i < r->file_count; i++) {
        if (r->files[i] && strcmp(r->files[i], file) == 0)
            return;
    }
    if (r->file_count == GIT_CHANGES_MAX)
        r->refusal = TOO_LARGE;
    else
        r->files[r->file_count++] = arena_strdup(g->arena, file);
}

/*
 * Add a commit and the files that it changes to the release. A merge is compared with its first
 * parent.
 */
static bool add_commit(struct git *g, struct git_release *r, const char *commit)
{
    size_t count = DIFF_PAGE_SIZE;

    if (!git_check_hash(g, commit))
        return false;
    r->commits[r->commit_count++] = arena_strdup(g->arena, commit);
    for (int page = 1; count == DIFF_PAGE_SIZE && page <= DIFF_PAGES_MAX; page++) {
        cJSON *diff = git_call(g, NULL, "/repository/commits/%s/diff?per_page=%d&page=%d", commit,
                               DIFF_PAGE_SIZE, page);

        if (diff == NULL)
            return false;
        for (const cJSON *d = diff->child; d; d = d->next) {
            add_file(g, r, json_text(d, "old_path"));
            add_file(g, r, json_text(d, "new_path"));
        }
        count = json_count(diff);
        json_free(diff);
    }
    if (count == DIFF_PAGE_SIZE)
        r->refusal = TOO_LARGE;
    return !arena_failed(g->arena) || git_fail(g, NULL);
}

/* Fetch a file at a commit. Returns JSON's null if it does not exist there, or NULL on failure. */
static cJSON *file_at(struct git *g, const char *file, const char *commit)
{
    struct strbuf name = STRBUF_INIT;
    cJSON *answer;

    strbuf_add_percent(&name, file, strlen(file), "");
    answer = git_call(g, NULL, "/repository/files/%s?ref=%s", strbuf_str(&name), commit);
    strbuf_release(&name);
    return answer == NULL && g->status == 404 ? cJSON_CreateNull() : answer;
}

/* Add the action that restores one file, unless the release has left it as it was. */
static bool add_action(struct git *g, const struct git_release *r, const char *file, cJSON *actions)
{
    cJSON *before = file_at(g, file, r->before),
          *after = before ? file_at(g, file, r->after) : NULL;
    bool ok = after != NULL, runs = json_bool(before, "execute_filemode", false);

    if (ok && !json_equal(json_get(before, "content"), json_get(after, "content"))) {
        const char *verb = cJSON_IsNull(before)  ? "delete"
                           : cJSON_IsNull(after) ? "create"
                                                 : "update";

        build_append(actions, build_object("action", build_str(verb), "file_path", build_str(file),
                                           "encoding", build_str("base64"), "content",
                                           build_str(json_text(before, "content")), NULL));
    }
    if (ok && !cJSON_IsNull(before) && runs != json_bool(after, "execute_filemode", false))
        build_append(actions,
                     build_object("action", build_str("chmod"), "file_path", build_str(file),
                                  "execute_filemode", build_bool(runs), NULL));
    json_free(before);
    json_free(after);
    return ok;
}

/*
 * List the GitLab commit actions that restore r->files to their content before the release. With
 * `first_only`, stop at the first file that needs one. Returns NULL on failure.
 */
static cJSON *actions_of(struct git *g, const struct git_release *r, bool first_only)
{
    cJSON *actions = build_list(NULL);

    for (size_t i = 0; i < r->file_count && !(first_only && actions->child); i++) {
        if (!add_action(g, r, r->files[i], actions)) {
            json_free(actions);
            return NULL;
        }
    }
    return actions;
}

static bool compare(struct git *g, struct git_release *r)
{
    char *range = build_text("%s..%s", r->before, r->after);
    cJSON *list = list_commits(g, range, r->path, GIT_CHANGES_MAX + 1);
    bool ok = list != NULL;

    free(range);
    if (json_count(list) > GIT_CHANGES_MAX)
        r->refusal = TOO_LARGE;
    for (const cJSON *c = ok ? list->child : NULL; c && ok && !r->refusal; c = c->next)
        ok = add_commit(g, r, json_text(c, "id"));
    json_free(list);
    if (!ok || r->refusal)
        return ok;
    list = actions_of(g, r, true);
    ok = list != NULL;
    if (ok && list->child == NULL)
        r->refusal = GIT_SAME;
    json_free(list);
    return ok;
}

/* ---- the request ---- */

static cJSON *list_requests(struct git *g, const char *branch)
{
    return git_call(g, NULL,
                    "/merge_requests?state=all&source_branch=%s&target_branch=%s&per_page=1",
                    git_escaped(g, branch), git_escaped(g, g->branch));
}

/*
 * Create `branch` with one commit that undoes the release's changes under revert->release->path.
 * One API request creates both. Returns false on failure.
 */
static bool restore_files(struct git *g, const struct git_revert *revert, const char *branch)
{
    cJSON *actions = actions_of(g, revert->release, false), *body;

    if (actions == NULL)
        return false;
    body = build_object("branch", build_str(branch), "start_sha", build_str(revert->release->after),
                        "commit_message", git_message(revert), "actions", actions, NULL);
    return git_text(g, git_call(g, body, "/repository/commits"), "id") != NULL;
}

/*
 * Revert the release's commits on `branch`. Each revert is a call of its own, so skip the reverts
 * that the branch already has.
 */
static bool revert_commits(struct git *g, const struct git_release *r, const char *branch)
{
    char *range = build_text("%s..%s", r->after, branch);
    cJSON *list = list_commits(g, range, NULL, GIT_CHANGES_MAX + 1);
    size_t done = json_count(list);
    bool ok = list != NULL;

    free(range);
    json_free(list);
    for (; ok && done < r->commit_count; done++) {
        cJSON *answer = git_call(g, build_object("branch", build_str(branch), NULL),
                                 "/repository/commits/%s/revert", r->commits[done]);

        ok = git_text(g, answer, "id") != NULL;
    }
    return ok;
}

/*
 * Make sure that `branch` exists and has the revert. GitLab's own revert keeps links and
 * submodules, but it undoes whole commits, so restore single files if other paths changed too.
 */
static bool make_branch(struct git *g, const struct git_revert *revert, const char *branch)
{
    const struct git_release *r = revert->release;
    cJSON *answer = git_call(g, NULL, "/repository/branches/%s", git_escaped(g, branch));

    if (answer == NULL && g->status == 404 && r->changes_others)
        return restore_files(g, revert, branch);
    if (answer == NULL && g->status == 404)
        answer =
            git_call(g, build_object("branch", build_str(branch), "ref", build_str(r->after), NULL),
                     "/repository/branches");
    return git_text(g, answer, "commit.id") && (r->changes_others || revert_commits(g, r, branch));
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
    .commit_parent = "parent_ids",
    .request_base = "target_branch",
    .request_url = "web_url",
    .api_of = api_of,
    .list_commits = list_commits,
    .requests_of_commit = requests_of_commit,
    .compare = compare,
    .list_requests = list_requests,
    .make_branch = make_branch,
    .open_request = open_request,
};
