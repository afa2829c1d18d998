/* tests/sequences/sequence.h — a sequence of deploys and commands, its runs, and their results. */
#ifndef COALMINE_TEST_SEQUENCE_H
#define COALMINE_TEST_SEQUENCE_H

#include <string.h>

#include "tests/sequences/table.h"

enum { ACTIONS_MAX = 3, NAME_SIZE = 32 };
/* A resume follows each pause after this time. */
enum { PAUSE_S = 100 };

enum moment { AT_START, AT_ANALYSIS, AT_ROLLBACK, AT_PROMOTION, AT_LATE, AT_REST, MOMENTS };
enum driver { OPERATOR, SIMULATOR, DRIVERS };

/* README.md explains the deploys. */
enum deploy { NO_DEPLOY, GOOD, BAD, DEAD, REVERT, REVERT_TWO, AGAIN, CONFIG, RESTART };

struct action {
    const char *name;
    enum deploy deploy;
    enum command command;
};

struct commit {
    char image[NAME_SIZE / 2], config[NAME_SIZE / 2];
};

/* A revert lowers `count`, and leaves the reverted commits in the array. */
struct git {
    struct commit commits[2 + ACTIONS_MAX];
    int count;
    struct commit reverted; /* what AGAIN deploys; its image is "" if there is none */
};

struct sequence {
    enum mode mode;
    bool has_quick_revert;
    int pods, startup_s;
    int count;
    const struct action *actions[ACTIONS_MAX];
    enum moment moments[ACTIONS_MAX];
    struct git git[1 + ACTIONS_MAX]; /* after that number of actions */
};

/* What one driver has made of a sequence. */
struct run {
    int at_s[ACTIONS_MAX], until_s;
    struct traffic_log *log; /* the simulator's has shares only in its last state */
};

static inline bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

static inline bool is_revert(const struct action *a)
{
    return a->deploy == REVERT || a->deploy == REVERT_TWO;
}

static inline const struct commit *git_head(const struct git *git)
{
    return &git->commits[git->count - 1];
}

/* ---- sequence.c ---- */

enum { ACTION_KINDS = 16 };
extern const struct action all_actions[ACTION_KINDS];

struct sequence sequence_empty(enum mode mode, bool has_quick_revert, int pods, int startup_s);
/* False if the action is impossible, such as a revert of the first commit. */
bool sequence_add(struct sequence *s, const struct action *action, enum moment moment);
bool sequence_has(const struct sequence *s, enum deploy deploy);
/* The name of the sequence with its first `count` actions. */
void sequence_key(const struct sequence *s, int count, char key[KEY_SIZE]);
/* The number of a commit's version in this log. */
int sequence_version(const struct sequence *s, const struct commit *c, struct traffic_log *log);
/* Both sets contain every beginning of their sequences. The large set contains the small one. */
bool is_in_small_set(const struct sequence *s);
bool is_in_large_set(const struct sequence *s);

/* ---- run.c ---- */

/* Write the operator's life, or the simulator's scenario. */
void run_write(const struct sequence *s, const struct run *run, enum driver driver,
               struct strbuf *out);
/* Fill in run->log, which the caller frees. run->at_s must be set. */
void run_sequence(struct swarm *from, const struct sequence *s, enum driver driver,
                  struct run *run);
/* The second at which a further action meets this moment; 0 if the run has no such moment. */
int run_moment_s(const struct sequence *s, const struct run *run, enum moment moment);

/* ---- result.c ---- */

/* X(enumerator, its word in a row, is it a fault?). README.md explains them. */
#define MARKS(X)                                                                                   \
    X(STUCK, "stuck", true)                                                                        \
    X(OUTAGE, "outage", true)                                                                      \
    X(UNCHECKED, "unchecked", true)                                                                \
    X(LOST, "lost", false)                                                                         \
    X(KEPT, "kept", false)                                                                         \
    X(EARLY, "early", false)                                                                       \
    X(SLOW, "slow", false)                                                                         \
    X(RISES, "rises", false)                                                                       \
    X(RETURNS, "returns", false)                                                                   \
    X(LINGERS, "lingers", false)                                                                   \
    X(CAPACITY, "capacity", false)                                                                 \
    X(OTHER_VERSION, "simulator:version", true)                                                    \
    X(OTHER_COMMANDS, "simulator:commands", true)                                                  \
    X(OTHER_PHASE, "simulator:phase", false)                                                       \
    X(OTHER_ANALYSES, "simulator:analysis", false)

enum mark {
#define MARK(id, word, is_fault) MARK_##id,
    MARKS(MARK)
#undef MARK
        MARK_COUNT
};

/* What users notice from the last action on. */
struct result {
    const char *version; /* at the end; borrowed from the log */
    int off_s;           /* until no reverted version has traffic */
    double capacity;     /* the lowest */
    bool marks[MARK_COUNT];
};

struct result result_of(const struct sequence *s, const struct run *run);
/* Add the marks for what differs in the simulator's run. */
void result_compare(struct result *r, const struct sequence *s, const struct run runs[DRIVERS]);

#endif
