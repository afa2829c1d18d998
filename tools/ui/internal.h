/* tools/ui/internal.h — what the files behind ui.h share. */
#ifndef COALMINE_UI_INTERNAL_H
#define COALMINE_UI_INTERNAL_H

#include "adapters/http/offload.h"
#include "adapters/kube/cache.h"
#include "tools/ui/rows.h"
#include "tools/ui/users.h"
#include "tools/status/row.h"
#include "tools/ui/ui.h"

#define LOOK_MS 60000 /* how often rollouts are looked at of which nothing is heard any more */

struct listener;
struct ui {
    struct ui_options o;
    struct kube_client *kube;             /* of the process; NULL without a cluster */
    struct kube_cache *canaries, *events; /* likewise */
    struct kube_cache *own_canaries, *own_events;
    struct users users;
    struct open_gates *gates; /* NULL = no load tester is asked */
    uint64_t tasks[3];
    struct cond changed;   /* something is to be told, or all of it ends */
    struct offload *offload; /* for what takes long */
    size_t held_bytes;       /* of simulations that wait, and of their unread answers */
    size_t computing;        /* simulations that run or wait, and so use the files */
    bool stopping;
    int64_t visited_ms; /* when somebody last used the JSON interface, by mono_ms */
    bool events_failed; /* do not wait for their list */
    char problem[1024]; /* why the API server gives no list of Canaries; "" = it does */
    char unheard[1024]; /* why the user may not read Events; "" = they may */

    /* stream.c */
    struct listener *listeners;
    size_t listener_count;
    struct ui_rows rows;
    int64_t look_ms;                /* when the next rows grow old, by mono_ms */
    struct changed_canary *changes; /* since the listeners were told last */
    size_t change_count;
    bool all_changed; /* too much to name */
};

/* ---- answers ---- */

void ui_answer(struct server_call *call, int status, const struct strbuf *json);
void ui_refuse(struct server_call *call, int status, const char *why);

/* ---- watches.c ---- */

/*
 * Create the caches of Canaries and Events, unless the dashboard's options provide them. Returns
 * false when memory is out.
 */
bool watches_open(struct ui *ui);
/* Start the dashboard's own watches, unless they are running. */
void watches_start(struct ui *ui);
/* Have the watches delivered their first lists, or failed to? */
bool watches_have_settled(const struct ui *ui);

/* ---- page.c ---- */

/* Send the dashboard's HTML, with its security headers. */
void page_answer(struct ui *ui, struct server_call *call);

/* ---- rollouts.c ---- */

int64_t ui_mono_ms(const struct ui *ui);
int64_t ui_now_ms(const struct ui *ui);
struct outlook_options ui_outlook_options(const struct ui *ui);
/*
 * Return a Canary's row as JSON text, from the cache if it is current. The text is valid until the
 * next call. Returns NULL when memory is out.
 */
const struct strbuf *rollouts_row(struct ui *ui, const struct kube_entry *entry);

/* Bring the open gates of all rows up to date, as far as a short wait allows. */
void rollouts_ask_gates(struct ui *ui);

#define PIECE_ROWS 32 /* rows that one page gets before the others have their turn */
/* How much of the Canary list has been written. All zero before its start and after its end. */
struct list_cursor {
    bool begun, has_rows;
    char ns[64], name[254]; /* the next Canary: others may come and go between two pieces */
};
/*
 * Append the next piece of the JSON list of the Canaries that `user` may see, and advance `at`. A
 * piece has no newline. Returns false if this piece was the last.
 */
bool rollouts_add_piece(struct strbuf *out, struct ui *ui, const struct ui_user *user,
                        struct list_cursor *at);

/* ---- rollout.c ---- */

#define ROLLOUT_PATH "/api/v1/rollouts/"
/* Answer GET /api/v1/rollouts/NAMESPACE/NAME with the details of that Canary. */
void rollout_answer(struct ui *ui, struct server_call *call);
/* Handle POST /api/v1/rollouts/NAMESPACE/NAME/ACTION, which applies an action to that Canary. */
void rollout_act(struct ui *ui, struct server_call *call);

/* ---- stream.c ---- */

/* Answer GET /api/v1/events with server-sent events: the list of Canaries, then each change. */
void stream_answer(struct ui *ui, struct ui_user *user, struct server_call *call);
/* Drop the cached row of a changed Canary, and schedule an update for the open dashboards. */
void stream_note(struct ui *ui, const char *ns, const char *name, size_t name_len);
/* Schedule the whole Canary list to be sent again to all open dashboards. */
void stream_renew(struct ui *ui);
/* Send changes to the clients of GET /api/v1/events until ui_stop(). This is a task's body. */
void stream_run(struct ui *ui);

#endif
