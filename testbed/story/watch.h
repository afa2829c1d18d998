/*
 * testbed/story/watch.h — each Canary of a life, looked at after every write: how things stand now,
 * and for how long they have been so. What the rules say is read from this (rules_parts.h).
 */
#ifndef COALMINE_STORY_WATCH_H
#define COALMINE_STORY_WATCH_H

#include "adapters/workload/workload.h"
#include "testbed/story/rules_in_place.h"
#include "testbed/story/stage.h"

enum { CHECKED_MAX = 32 };
#define LONG_AGO (-86400000) /* before any life */

/* How things stand for one Canary. */
struct seen {
    bool there; /* the Canary */
    struct story_users users;
    char version[SIDES][24];
    uint64_t revision[SIDES]; /* of version and tracked configs, 0 = no such workload */
    uint64_t whole;           /* the target's with its configs, tracked or not */
    bool alike;               /* both sides run the same */
    char phase[24];
    int64_t wanted[SIDES]; /* pods */
    bool lacks_pods; /* the target has fewer of its newest kind than it asks for */
    bool updates[SIDES]; /* it has old and new pods */
    bool stalled[SIDES]; /* it reports ProgressDeadlineExceeded */
};

/* What people have said, as it stood before a command that may be refused. */
struct steering {
    const char *command; /* NULL = none waits for its answer */
    ms_t paused_ms;
    bool pause_may_last;
    bool called_back;
    ms_t abort_due_ms;
    bool taken, wiped_out; /* by the operator; by a manifest */
};

/* What the rules about single writes remember. */
struct written {
    bool gone;            /* somebody has deleted the Canary ... */
    ms_t gone_ms;         /* ... at this time ... */
    int known_to;         /* ... when so many processes had begun */
    uint64_t succeeded;   /* the primary's revision when the status last reported a success */
    uint64_t rejected;    /* the revision that was rolled back last; 0 = none */
    uint64_t rejected_image; /* the same without configs, if the primary had another image */
    uint64_t installed;   /* the revision that the primary was made of */
    ms_t ready_ms[SIDES]; /* when a pod was ready last */
    bool was_ready[SIDES]; /* at the last write of a pod */
    ms_t whole_ms; /* since when all pods of the primary are there; MS_NEVER = they are not */
    ms_t deaf_ms;  /* since when a Service leads to a port that its pods lack; or MS_NEVER */
    bool held;     /* this rollout began while the canary held all traffic */
    struct named_version {
        char version[24], hash[WORKLOAD_HASH_SIZE]; /* what the status calls it */
        bool aborted;                               /* and not wanted since */
    } versions[CHECKED_MAX];
    size_t version_count;
    /* The primary's version when the status first named the present release. */
    const struct named_version *ran_before;
    ms_t ended_ms;    /* when the status last said that a rollout has ended ... */
    ms_t told_ms;     /* ... and when a post-rollout hook was called */
    ms_t asked_ms;    /* when a person gave the last promote, abort or retry */
    bool obeyed;      /* the phase has changed as that command asks; it may change again */
    bool put_off;     /* the last command may have been removed before its Events were sent */
    bool wiped_out;   /* a manifest has removed it unfinished, so a process may still take it up */
    const char *owed; /* a command that was removed before its answer was sent; NULL = none */
    int owed_ends;    /* of processes until then: a later one may lose the answer */
};

/* What the rules about progress, load and groups remember. */
struct progress {
    /* For how long, without interruption: */
    ms_t standing_ms;            /* a release that waits for nobody has not moved */
    ms_t repair_ms;              /* what was pushed to a primary without pods has not started */
    ms_t untried_ms;             /* metrics have been there for a release that ended without them */
    ms_t inherited_ms;           /* users have had a version that was pushed over theirs */
    ms_t kept_ms;                /* users who are called back have not gone where there is room */
    ms_t began_ms, under_way_ms; /* when the last analysis began, and was seen last */
    char tried[24];              /* the target's version at under_way_ms */
    ms_t past_gate_ms;           /* when a release was last analysed or promoted */
    bool pushed_while_down, inherited;
    bool has_returned_some; /* the last move took a part of the users off the canary */
    bool needs_both;        /* with `inherited`: both autoscalers were above their minimums */
    bool approved; /* a person has approved the step that the release is at */
    bool aborted; /* a person has said abort since the last retry, or deploy at rest */
    /* Of the target's revision: */
    bool was_bad;     /* a check may have failed */
    bool was_quiet;   /* a reading may have given no verdict */
    int64_t failures; /* rollbacks */
    bool seen_ready;  /* it has had users, or ready pods for a whole interval */
    ms_t ready_ms;    /* for how long it has had ready pods */
    int64_t crashes;  /* in different intervals, after it was seen ready */
    ms_t crashed_ms;
    unsigned prepared; /* pre-rollout webhooks that have said yes */
    ms_t moved_ms;     /* when its phase or its share changed last */
    ms_t queued_ms;    /* for how long it has waited for a turn */
    uint64_t tied;     /* a bit for each Canary with which it was rolled back */
    bool withdrawn;    /* the version that had such ties was reverted */
    ms_t taken_back_ms; /* when it last went back for another member */
    size_t reverted;   /* the commit that a request reverts; 0 = none (git_host.c) */
    /* Of the primary: */
    uint64_t ran_before; /* its last revision, until ... */
    ms_t replaced_ms, succeeded_ms;
    unsigned promotions;
    uint64_t settled;    /* its revision when a release last succeeded */
    uint64_t earlier;    /* the last such revision with another image */
    char settled_image[24], earlier_image[24];
    bool has_new_configs; /* configs were promoted by themselves since that image was replaced */
    unsigned unsettled;  /* how often it has got another image since */
    bool is_promoted_to; /* it has got another revision, and that release has not ended */
    ms_t unturned_ms;    /* for so long its promotion has gone on despite a revert */
};

/* The last deploy during an analysis (rules_second_deploy.c). */
struct second_deploy_facts {
    bool is_ordinary; /* no failed check, abort or revert has come before or since */
    bool is_new;      /* the primary has never run its version */
    ms_t at_ms;
};

/* What a deploy tool has undone, and for how long (rules_sync.c). */
struct undone {
    bool selector, worker;
    ms_t selector_ms, worker_ms;
};

/* What the rules about the number of pods remember (rules_replicas.c). */
struct replica_facts {
    int64_t whole;          /* the primary's replicas when the release began */
    int64_t manifest;       /* what somebody else has last set on the target; 0 = nothing */
    int64_t owed;           /* that number, from the promotion until the primary has it */
    int64_t step_pods[2];   /* the target's replicas before and after the operator's last write */
    uint64_t lower_numbers; /* a bit for each number above 1 that a manifest has had */
    bool was_resized;       /* somebody else has ever scaled the primary */
    /* In this release: */
    int64_t most;     /* the manifest's number at the promotion, if production must shrink to it */
    int64_t restored; /* somebody has set the primary to its whole number, or woken it to this */
    bool disturbed; /* somebody else has written a Deployment, or users have gone back */
    bool is_edited; /* in the promotion, somebody has changed what the canary's pods run */
    bool scaled;    /* somebody else has scaled the primary */
    bool has_extra; /* the target has had pods that the operator did not start */
    bool has_too_many; /* pods, for its budget */
    ms_t too_many_ms, lacking_ms, owed_ms, empty_ms;
};

/* What the rules about the target's pods remember (rules_pods.c). */
enum { TARGET_PODS_MAX = 64 };
struct target_pods {
    struct started_pod {
        uint64_t name, config; /* hashes; the config is the one that the pod started with */
        bool waits;            /* for a config that is missing, so it has not read any yet */
    } started[TARGET_PODS_MAX];
    size_t count;
    ms_t changed_ms;   /* when one of them last started or changed its readiness */
    bool suspect;      /* something has happened to pods that may fail a check */
    bool stood_in;     /* they may have had to serve for a primary without pods */
    ms_t rejected_ms;  /* for how long a rejected worker has taken work */
    ms_t left_out_ms;  /* for how long ready pods of the primary have had no users */
};

/* What the rules about advancing remember (rules_advance.c). */
struct advance_facts {
    uint64_t refusals; /* a bit for each webhook whose last answer was no ... */
    uint64_t revision; /* ... while the target had this revision */
    ms_t stepped_ms;   /* when the status got its weight */
    uint64_t approvals; /* a bit for each webhook that has said yes since the last (re)start */
    uint64_t owed;      /* the confirm-rollout gates that have not approved a restarted release */
    revision_t promoted_configs;
};

/* What the rule about Git and production remembers (rules_declared.c). */
struct declared_facts {
    const char *gap; /* what production lacks without a reason in the status; NULL = nothing */
    ms_t gap_ms;
    size_t revision_index;    /* of the target, in `checked` */
    uint64_t tried_revisions; /* a bit for each index that the target had during a release */
    int64_t pushed_replicas;  /* that came with the target's version; 0 = none */
    bool scaled_by_hand;      /* the primary, since the Canary's own number last changed */
    bool minimum_is_hidden;   /* the autoscaler's last edit has written what stood there anyway */
};

/* What the rule about the copies of policies remembers (rules_policies.c). */
enum { COPIED_POLICIES_MAX = 16 };
struct policy_facts {
    uint64_t copied[COPIED_POLICIES_MAX]; /* a hash for each policy that the primary has had */
    char lost[128];                       /* one that it lacks now; "" = none */
    ms_t lost_ms;
};

/* What the rules about the threshold remember (rules_verdict.c). */
struct check_facts {
    int64_t bad;     /* checks of the target's revision that are certainly bad, in this analysis */
    ms_t bad_ms;     /* when the last of them was */
    bool is_inexact; /* a statistical test has had a reading that was not good */
    bool may_wait;   /* a reading since the last whole check may have given no verdict */
    bool is_scarce;  /* the newest reading of a built-in metric had few requests, or none */
    bool lacks_minimum; /* it had fewer than `gather` or `min-samples` demands */
    bool is_empty;      /* the newest reading of any metric had no value */
    bool has_all_users; /* the canary had all traffic when `counts_from_ms` was last looked at */
    ms_t shared_ms;     /* since when both versions have been out of bounds; 0 = they are not */
    int64_t failed;  /* the status's failed checks, when `counts_from_ms` was set */
    ms_t counts_from_ms; /* the first step, or the last failed check; 0 = no step was taken */
    bool may_have_errors, has_errors; /* errors may have failed a check, or must have */
    bool waits_long;                  /* `has_errors`, when `counts_from_ms` was set */
    ms_t overtime_ms;                 /* how much of that longer wait is used up */
};

/* The canary's last shares of the users (traffic.c). */
enum { SHARES_KEPT = 32 };
struct share_history {
    struct share_change {
        ms_t at_ms;
        int share;
    } changes[SHARES_KEPT]; /* a ring */
    size_t count;
};

struct watched {
    char name[64];
    /* As the Canary was at the beginning: */
    char target[64], service[64];
    bool has_no_mesh, reverts, is_in_place, is_worker;
    char other_target[64]; /* that it has named since; "" = none */
    struct written written;
    struct progress progress;
    struct replica_facts replicas;
    struct target_pods pods;
    struct undone undone;
    struct second_deploy_facts second_deploy;
    struct advance_facts advance;
    struct declared_facts declared;
    struct policy_facts policies;
    struct check_facts checks;
    struct share_history shares;
    struct in_place_facts in_place;
    int64_t starts; /* pods of both sides */
    struct seen seen;
    ms_t seen_ms;   /* up to then all time has been counted */
    ms_t outage_ms; /* users were somewhere without a ready pod */
    /* For how long, without interruption: */
    ms_t unjudged_ms; /* users on the new version, and no whole check of it */
    ms_t unchecked_ms; /* a release without a whole check, with users or not */
    ms_t nowhere_ms;  /* users on pods that do not exist, while others do */
    ms_t failing_ms;  /* users on a version of which a metric says that it fails */
    ms_t unwanted_ms; /* users on a version that a person has called back */
    ms_t waiting_ms;  /* a release without users and without a check */
    ms_t short_ms;    /* users on the new version, and the primary lacks pods for them; in all */
    ms_t unseen_ms;   /* users on what was pushed during a pause */
    ms_t promoted_ms; /* the primary as it is */
    ms_t ahead_ms;    /* another member of its group has taken fewer steps */
    ms_t closed_ms;   /* the gate before the promotion */
    uint64_t heard;   /* the metrics that were fine since the last whole check: a bit for each */
    bool unread;      /* ... and one of them could not be read */
    /* Revisions that may be the primary's: by their checks, by a person, or from the beginning. */
    struct {
        uint64_t revision;
        unsigned good; /* checks */
        ms_t replaced_ms; /* when the primary last left it; 0 = never */
        bool vouched;
        bool confirmed; /* a confirm-promotion webhook has said yes */
        bool by_hand; /* a person has promoted it */
        bool approved; /* a person has said approve while it was the target */
    } checked[CHECKED_MAX];
    size_t checked_count;
    unsigned needed;  /* good checks when the primary was overwritten */
    unsigned began_needing; /* checks for its steps when the release began */
    uint64_t begun;   /* the revision of the last rollout */
    ms_t paused_ms;   /* when a person said so; MS_NEVER = it is not */
    bool pause_may_last; /* the command that would end it came to nothing */
    ms_t tracked_ms;     /* when config tracking was last switched */
    ms_t restarted_ms;   /* when the operator's last restart or downtime ends */
    uint64_t paused_on;  /* the revision of the target at the last command */
    struct steering before_command;
    ms_t pushed_ms;      /* when the target changed last */
    bool called_back; /* a person wants the users of what is under way back */
    ms_t abort_due_ms; /* a release that fails before then was aborted */
    ms_t annotated_ms; /* when a manifest said `promote` */
    bool annotation_taken; /* a process has read that */
    bool overwritten;  /* the primary, since the release began */
    char started[24]; /* the version that the status names */
    ms_t started_ms;  /* since then */
    bool hook_rolls_back; /* since then, a rollback webhook has answered a call with yes */
    ms_t hook_said_ms;    /* when it last did */
    char aborted[24]; /* the version that ended so; nobody has wanted it since */
    unsigned failed;  /* checks of the release under way that may have failed */
    ms_t failed_ms;   /* when the last of them was */
    bool stalled[SIDES]; /* the Deployment has missed its own deadline during this release */
    bool cannot_run;  /* the operator has refused the spec since the last release began */
    bool rolled;      /* its pods have had a rolling update, which may not be over */
    bool unseen;      /* the target was changed during a pause */
    bool misled;      /* another hand has led the users where they are */
    bool led_astray;  /* ... to a canary that had none */
    ms_t edited_ms;   /* when the Canary was edited last */
    bool lowered;     /* ... so that its steps do not reach the share that it still has */
    bool again;       /* a person wants what is there already */
    uint64_t lacked;  /* configs that were missing in the last release, and have been ever since */
    uint64_t awaited; /* configs that have come during the release under way */
    bool scaled;      /* the primary, since it was promoted last */
    int64_t promoted_pods; /* that it asked for then */
    size_t served;    /* pods with which a side served everybody last */
    size_t began_with; /* ready pods of the primary when the release began */
    bool grown;        /* the operator has asked for as many as served at that moment */
    ms_t awaited_ms;  /* for so long the primary has asked for as many */
};

void watch_start(struct stage *s);
/* The faults are over: from now on the clocks of the timed rules run. */
void watch_settle(struct stage *s);
/* The rules of the end are applied, and the result gets its description. */
void watch_stop(struct stage *s);
/* Something is about to happen. */
void watch_event(struct stage *s, const struct story_event *e);
/* The operator has logged something about a Canary, which it calls NAME.NAMESPACE. */
void watch_said(struct stage *s, const char *canary, const char *text);
/* A metric of this Canary was read. */
void watch_heard(struct stage *s, const char *canary, const struct story_reading *r);
/* A webhook is called, or says yes. */
void watch_hook(struct stage *s, const char *url, bool says_yes);
/* A webhook has answered no. */
void watch_hook_refuses(struct stage *s, const char *url);
/* What a workload is made of: a hash of its version and, if they count, its configs. */
uint64_t watch_revision(const struct stage *s, const char *workload, bool with_configs);
uint64_t watch_revision_of(const char *version); /* without configs */
ms_t watch_outage_ms(const struct stage *s, const char *canary);

/* rules_parts.h: what was so for `ms`; what has changed with this write; who may be the primary. */
void rules_start(struct stage *s);
void rules_write(struct stage *s, const struct simkube_write *write);
void rules_end(struct stage *s, struct watched *w);
void git_at_end(struct stage *s, const struct watched *w);
void rules_describe(const struct stage *s, const struct watched *w, struct strbuf *out);
void rules_hook(struct stage *s, struct watched *w, const char *url, bool says_yes);
void rules_time(struct stage *s, struct watched *w, ms_t ms);
void rules_change(struct stage *s, struct watched *w, const struct seen *now,
                  const struct simkube_write *write);
void rules_event(struct stage *s, struct watched *w, const struct story_event *e);
void rules_said(struct watched *w, const char *text);
/* The sender has not given `command`, because it would have replaced an abort. */
void rules_unsent(struct watched *w, const char *command);
void rules_heard(struct stage *s, struct watched *w, const struct story_reading *r);

/* traffic.c: w->seen has changed; the requests that a side has got in the last `window_ms`. */
void traffic_note_share(const struct stage *s, struct watched *w);
int64_t traffic_requests(const struct stage *s, const struct watched *w, enum story_side side,
                         ms_t window_ms);

/* rules_replicas.c: The ready pods that the Service selects, or all those of a worker. */
int64_t serving_pods(const struct stage *s, const struct watched *w, const struct seen *now);

#endif
