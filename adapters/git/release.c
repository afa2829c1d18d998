/*
 * Finds the commits of a release. The branch is read along its first parents, because those are the
 * states that a cluster can have applied. So a merge counts as one change, at the time of the
 * merge.
 */
#include <string.h>

#include "adapters/base/time.h"
#include "adapters/git/host.h"

#define PAGE_SIZE 100
#define HISTORY_MAX 5000

struct history {
    const char **commits; /* the head, its first parent, and so on */
    size_t count;
    const char *next; /* the first parent of the last one; NULL = it has none */
    cJSON *page;      /* the last answer, which may hold `next` */
};

static const cJSON *find_commit(const struct git *g, const cJSON *page, const char *hash)
{
    for (const cJSON *c = page ? page->child : NULL; c; c = c->next) {
        const char *id = git_member(c, g->host->commit_id);

        if (id && strcmp(id, hash) == 0)
            return c;
    }
    return NULL;
}

static bool read_time(struct git *g, const char *text, int64_t *ret_ms)
{
    return (text && kube_time_parse(text, ret_ms)) ||
           git_fail(g, arena_printf(g->arena, "'%.40s' is not a time", text ? text : ""));
}

/*
 * Append the commit h->next to the history, and move h->next to its parent. The commit's time goes
 * to `*ret_at_ms`. Returns false on failure.
 */
static bool read_next(struct git *g, struct history *h, int64_t *ret_at_ms)
{
    const cJSON *commit = find_commit(g, h->page, h->next);
    const char *id, *parent;

    if (commit == NULL) {
        json_free(h->page);
        h->page = g->host->list_commits(g, h->next, NULL, PAGE_SIZE);
        if (h->page == NULL)
            return false;
        commit = h->count == 0 ? h->page->child : find_commit(g, h->page, h->next);
    }
    id = git_member(commit, g->host->commit_id);
    parent = git_member(commit, g->host->commit_parent);
    if (id == NULL)
        return git_fail(g, arena_printf(g->arena, "%s has no commit %s", g->host->name, h->next));
    if (!git_check_hash(g, id) ||
        !read_time(g, git_member(commit, g->host->commit_date), ret_at_ms))
        return false;
    h->commits[h->count++] = arena_strdup(g->arena, id);
    h->next = parent ? arena_strdup(g->arena, parent) : NULL;
    return !arena_failed(g->arena) || git_fail(g, NULL);
}

/*
 * Set `*at_ms` to the time when a pull request merged `commit` into the branch, if one did. A
 * commit is older than its merge if the request was fast-forwarded, or waited in a merge queue.
 */
static bool take_merge_time(struct git *g, const char *commit, int64_t *at_ms)
{
    cJSON *requests = g->host->requests_of_commit(g, commit);
    const cJSON *r = requests ? requests->child : NULL;
    bool ok = requests != NULL;

    for (; r; r = r->next) {
        const char *base = git_member(r, g->host->request_base);

        if (json_str(r, "merged_at") && base && strcmp(base, g->branch) == 0) {
            ok = read_time(g, json_str(r, "merged_at"), at_ms);
            break;
        }
    }
    json_free(requests);
    return ok;
}

/*
 * Extend the history back to the commit that was the head at `time_ms`. `*at_ms` is the time of the
 * last commit read. It stays above `time_ms` if the history ends too soon.
 */
static bool read_back_to(struct git *g, struct history *h, int64_t time_ms, int64_t *at_ms)
{
    while (*at_ms > time_ms && h->next && h->count < HISTORY_MAX) {
        if (!read_next(g, h, at_ms) ||
            (*at_ms <= time_ms && !take_merge_time(g, h->commits[h->count - 1], at_ms)))
            return false;
    }
    return true;
}

/*
 * Find the last commit up to `from` that changed `path`. Returns its hash, "" if there is none, or
 * NULL on failure.
 */
static const char *last_change(struct git *g, const char *from, const char *path)
{
    cJSON *list = g->host->list_commits(g, from, path, 1);

    if (list == NULL || !cJSON_IsArray(list) || list->child)
        return git_text(g, list, g->host->commit_id);
    json_free(list);
    return "";
}

/*
 * Bisect the history between the indexes `*same`, where the commit `change` is the last change of
 * `path`, and `other`, where it is not. Move `*same` as near to `other` as that stays true, to
 * leave out the commits of other teams. Returns false if a request fails.
 */
static bool narrow(struct git *g, const struct history *h, const char *path, const char *change,
                   size_t *same, size_t other)
{
    while (*same + 1 != other && other + 1 != *same) {
        size_t middle = (*same + other) / 2;
        const char *found = last_change(g, h->commits[middle], path);

        if (found == NULL)
            return false;
        *(strcmp(found, change) == 0 ? same : &other) = middle;
    }
    return true;
}

static bool refuse(struct git *g, struct git_release *r, const char *what)
{
    r->refusal = arena_printf(g->arena, "%s %s", r->path, what);
    return r->refusal || git_fail(g, NULL);
}

/*
 * Find the failed release's commits, or say in `r->refusal` why they cannot be reverted. `after` is
 * the index in `h` of the branch's head when that release began, and `before` that of the head when
 * the primary's release began. Returns false on an error, but true after a refusal.
 */
static bool find_between(struct git *g, const struct history *h, size_t after, size_t before,
                         struct git_release *r)
{
    const char *now = last_change(g, h->commits[0], r->path), *released = now, *promoted;

    if (now && *now == '\0')
        return git_fail(
            g, arena_printf(g->arena, "no commit on %s has changed %s", g->branch, r->path));
    if (now && after > 0)
        released = last_change(g, h->commits[after], r->path);
    if (released == NULL)
        return false;
    if (strcmp(now, released) != 0)
        return refuse(g, r, "has changed since the release began");
    promoted = before == after ? released : last_change(g, h->commits[before], r->path);
    if (promoted == NULL)
        return false;
    if (strcmp(promoted, released) == 0)
        return refuse(g, r, "did not change between the primary's version and this release");
    if (*promoted == '\0')
        return refuse(g, r, "is newer than the primary's version");
    if (!narrow(g, h, r->path, released, &after, before) ||
        !narrow(g, h, r->path, promoted, &before, after))
        return false;
    r->after = h->commits[after];
    r->before = h->commits[before];
    return g->host->compare(g, r);
}

bool git_find_release(struct git *g, struct git_release *r)
{
    struct history h = {arena_alloc(g->arena, HISTORY_MAX * sizeof(*h.commits)), 0, g->branch,
                        NULL};
    int64_t at_ms = INT64_MAX;
    size_t after;
    bool ok;

    if (h.commits == NULL)
        return git_fail(g, NULL);
    ok = read_back_to(g, &h, r->began_ms, &at_ms);
    after = h.count - 1;
    ok = ok && read_back_to(g, &h, r->primary_ms, &at_ms);
    json_free(h.page);
    if (!ok || at_ms <= r->primary_ms)
        return ok && find_between(g, &h, after, h.count - 1, r);
    r->refusal = h.next ? "the primary's version is more than 5,000 commits old"
                        : "all commits are newer than the primary's version";
    return true;
}
