/*
 * Opens the pull request that keep/revert_note.c has noted. Users are back on the primary by then.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/git/revert.h"
#include "adapters/operator/ask/ask.h"

#define PAUSE_MAX_MS 3600000

/* Trim the value, because files that Secrets are made from often end with a newline. */
static const char *setting(struct tick *t, const cJSON *secret, const char *key)
{
    char *value = secret_decode(t->arena, json_text(json_get(secret, "data"), key));

    for (size_t len = value ? strlen(value) : 0; len > 0 && strchr(" \r\n", value[len - 1]); len--)
        value[len - 1] = '\0';
    return value ? value : "";
}

/* The address comes with the token, so an edit of the Canary cannot send the token elsewhere. */
static bool open_repository(struct tick *t, struct git *g)
{
    struct git_settings settings;
    cJSON *secret = NULL;

    strbuf_clear(&t->text);
    if (secret_value(t, t->job->ns, t->spec->git_secret, &secret, &t->text) != 0) {
        g->error = arena_strdup(t->arena, strbuf_str(&t->text));
        return false;
    }
    settings = (struct git_settings){.repository = setting(t, secret, "repository"),
                                     .token = setting(t, secret, "token"),
                                     .provider = setting(t, secret, "provider"),
                                     .branch = setting(t, secret, "branch")};
    json_free(secret);
    secrets_add(tick_secrets(t), settings.token);
    return git_open(g, t->arena, &t->web, &settings);
}

/*
 * The reason may quote a server. Format it as one line of code, so that it cannot mention a user or
 * trigger a bot.
 */
static char *request_text(const struct tick *t, const cJSON *note)
{
    const char *cluster = t->spec->cluster_name ? t->spec->cluster_name : "";
    char *why = build_dup(json_str_or(note, "why", "The Events of the Canary say why.")), *text;

    for (char *c = why; (c = strpbrk(c, "\r\n")) != NULL;)
        *c = ' ';
    text = build_text("Coalmine rolled back the release of `%s/%s`%s%s:\n\n    %s\n\n"
                      "This reverts %s, the last commit that changed `%s`.\n",
                      t->job->ns, t->job->name, *cluster ? " in " : "", cluster, why,
                      json_text(note, "commit"), t->spec->git_path);
    free(why);
    return text;
}

/* Returns the result as a sentence, or NULL with the reason in g->error. */
static const char *request_revert(struct tick *t, struct git *g, cJSON *note)
{
    const char *commit = json_str(note, "commit"), *url;
    char *title, *text;
    int64_t at_ms;
    bool opened;

    if (commit == NULL) {
        if (!git_last_commit(g, t->spec->git_path, &commit, &at_ms))
            return NULL;
        if (at_ms > json_int(note, "at", 0))
            return arena_printf(t->arena,
                                "No revert is requested: %s has changed since the rollback",
                                t->spec->git_path);
        build_set(note, "commit", build_str(commit));
        g->error = "the Canary could not be written";
        if (revert_note_write(t, note) != 0) /* the next process must choose the same commit */
            return NULL;
    }
    title = build_text("Revert the failed release of %s/%.150s", t->job->ns, t->job->name);
    text = request_text(t, note);
    opened = git_request_revert(g, &(struct git_revert){commit, title, text}, &url);
    free(title);
    free(text);
    return opened ? arena_printf(t->arena, "Revert requested: %.300s", url) : NULL;
}

/*
 * Pause for as long as the failure is old, so that each pause doubles. A rate limit may ask for a
 * longer one.
 */
static void try_later(struct tick *t, const cJSON *note, const struct git *g)
{
    int64_t now_ms = t->job->rollout->now_ms, at_ms = json_int(note, "at", 0);
    int64_t pause_ms = at_ms > now_ms - PAUSE_MAX_MS ? now_ms - at_ms : PAUSE_MAX_MS;
    int64_t asked_ms = g->reset_ms - now_ms > g->pause_ms ? g->reset_ms - now_ms : g->pause_ms;

    if (asked_ms > pause_ms)
        pause_ms = asked_ms < PAUSE_MAX_MS ? asked_ms : PAUSE_MAX_MS;
    t->job->ask->git_again_ms = op_now_ms(t->op) + pause_ms;
    strbuf_clear(&t->text);
    strbuf_addf(&t->text, "Cannot request a revert: %s", g->error ? g->error : "out of memory");
    clean_text(t, &t->text);
    tell_event_for(t, "Revert", LEVEL_WARNING, "Failed", strbuf_str(&t->text));
}

static void try_now(struct tick *t, cJSON *note)
{
    struct git g = {0};
    const char *done;
    bool cut;

    tick_waits(t);
    wait_begin(t, WAIT_TO_KNOW);
    done = open_repository(t, &g) ? request_revert(t, &g, note) : NULL;
    cut = wait_end(t);
    tick_goes_on(t);
    if (done) {
        strbuf_clear(&t->text);
        strbuf_adds(&t->text, done);
        secrets_hide(tick_secrets(t), &t->text);
        json_remove(note, "why");
        build_set(note, "done", build_str(strbuf_str(&t->text)));
        tell_event_for(t, "Revert", LEVEL_NORMAL, "Failed", json_text(note, "done"));
        tell_settle_briefly(t);
    } else if (!cut) {
        try_later(t, note, &g);
    }
    tell_rest(t);
    if (done)
        (void)revert_note_write(t, note); /* if this fails, the next tick finds the request */
}

void git_revert_request(struct tick *t)
{
    const struct job *j = t->job;
    cJSON *note;

    if (!t->spec->git_secret || !state_is_kept(t) || j->rollout->stored.phase != PHASE_FAILED ||
        j->keep->end != END_NONE || task_is_cancelled(t->op->o.tasks)) {
        j->ask->git_again_ms = 0;
        return;
    }
    note = revert_note(t);
    if (note == NULL) {
        (void)revert_note_write(t, NULL); /* the target has been reverted */
    } else if (!json_get(note, "done")) {
        t->restless = true;
        if (op_now_ms(t->op) >= j->ask->git_again_ms)
            try_now(t, note);
    }
    json_free(note);
}
