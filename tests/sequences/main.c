/* Runs a set of sequences, and prints a row for each. README.md explains the rows. */
#include <stdio.h>
#include <stdlib.h>

#include "tests/sequences/disturbance.h"
#include "tests/sequences/sequence.h"

static const char usage[] =
    "usage: sequences [--large] [--part I/N] [--show | --life | --scenario] [PATTERN...]\n"
    "       sequences --disturbances [--part I/N] [--show | --life] [PATTERN...]\n"
    "  PATTERN         only the rows whose key matches, such as 'router+q * again@*'\n"
    "  --large         the large set\n"
    "  --disturbances  the table of disturbances\n"
    "  --part I/N      only part I of N, counted from 1\n"
    "  --show          also print the traffic and the Events\n"
    "  --life          print a file for coalmine swarm instead of the row\n"
    "  --scenario      print a file for coalmine simulate instead of the row\n"
    "Rows go to stdout, and their counts to stderr. Exit 1 if a row has a fault.\n";

static const struct {
    const char *word;
    bool is_fault;
} marks[MARK_COUNT] = {
#define MARK(id, word, is_fault) {word, is_fault},
    MARKS(MARK)
#undef MARK
};

struct table {
    struct swarm *swarm;
    bool (*is_in_set)(const struct sequence *s);
    bool of_disturbances;
    struct selection rows;
    int row_count, compared_count, fault_count, mark_counts[MARK_COUNT];
};

/* The sequences form a tree, in which a child has one more action than its parent. */
struct branch {
    struct sequence sequence;
    struct branch *parent;
    struct run runs[DRIVERS];
};

/*
 * Run the sequence unless that is done. False if the driver never reaches one of its moments.
 * Each driver finds the moments in its own runs, because their ticks do not come at the same times.
 */
static bool run_branch(const struct table *t, struct branch *b, enum driver driver)
{
    const int last = b->sequence.count - 1;
    struct run *run = &b->runs[driver];

    if (run->log)
        return true;
    if (b->parent) {
        const struct run *before = &b->parent->runs[driver];

        if (!run_branch(t, b->parent, driver))
            return false;
        memcpy(run->at_s, before->at_s, sizeof run->at_s);
        run->at_s[last] = run_moment_s(&b->parent->sequence, before, b->sequence.moments[last]);
        if (run->at_s[last] == 0)
            return false;
    }
    run_sequence(t->swarm, &b->sequence, driver, run);
    return true;
}

/* ---- output ---- */

static void print_state(const struct traffic_log *log, const struct traffic_state *s)
{
    printf("%6d %s %d", (int)(s->at_ms / 1000), phase_name(s->phase), s->weight);
    for (int i = 0; i < log->version_count; i++)
        if (s->share[i] > 0)
            printf("  %s %.0f%%", log->versions[i], s->share[i]);
    if (s->capacity > 0)
        printf("  capacity %.1f", s->capacity);
    printf("\n");
}

static void print_run(const struct sequence *s, const struct run *run, const char *title)
{
    const struct traffic_log *log = run->log;

    printf("  %s\n", title);
    for (int now_s = run->at_s[0]; now_s <= run->until_s; now_s++) {
        for (int i = 0; i < s->count; i++)
            if (run->at_s[i] == now_s)
                printf("%6d >>> %s\n", now_s, s->actions[i]->name);
        for (int i = 0; i < log->message_count; i++)
            if (log->messages[i].at_ms / 1000 == now_s)
                printf("%6d     %s\n", now_s, log->messages[i].text);
        for (int i = 0; i < log->state_count; i++)
            if (log->states[i].at_ms / 1000 == now_s)
                print_state(log, &log->states[i]);
    }
}

static void print_file(const struct branch *b, enum driver driver)
{
    struct strbuf file = STRBUF_INIT;

    run_write(&b->sequence, &b->runs[driver], driver, &file);
    printf("%s", strbuf_str(&file));
    strbuf_release(&file);
}

static void print_row(struct table *t, const struct branch *b, const char *key)
{
    struct result r = result_of(&b->sequence, &b->runs[OPERATOR]);
    bool has_fault = false;

    if (b->runs[SIMULATOR].log) {
        result_compare(&r, &b->sequence, b->runs);
        t->compared_count++;
    }
    printf("%s\t%s\toff=%d\tcapacity=%.1f", key, r.version, r.off_s, r.capacity);
    for (int i = 0; i < MARK_COUNT; i++) {
        if (r.marks[i]) {
            printf("\t%s", marks[i].word);
            t->mark_counts[i]++;
            has_fault |= marks[i].is_fault;
        }
    }
    printf("\n");
    if (has_fault)
        (void)fprintf(stderr, "fault: %s\n", key);
    t->fault_count += has_fault;
}

static void print_counts(const struct table *t)
{
    (void)fprintf(stderr, "%d rows, %d also simulated, %d with a fault", t->row_count,
                  t->compared_count, t->fault_count);
    for (int i = 0; i < MARK_COUNT; i++)
        if (t->mark_counts[i] > 0)
            (void)fprintf(stderr, "; %s %d", marks[i].word, t->mark_counts[i]);
    (void)fprintf(stderr, "\n");
}

/* ---- the walk ---- */

/* A triple is in the same part as the pair that it begins with, because it needs that run. */
static bool is_in_part(const struct table *t, const struct sequence *s)
{
    char key[KEY_SIZE];

    sequence_key(s, s->count < 2 ? s->count : 2, key);
    return selection_has_part_of(&t->rows, key);
}

static void visit(struct table *t, struct branch *b)
{
    const struct sequence *s = &b->sequence;
    char key[KEY_SIZE];
    bool is_simulated;

    sequence_key(s, s->count, key);
    if (!selection_matches(&t->rows, key) || !is_in_part(t, s) || !run_branch(t, b, OPERATOR))
        return;
    /* A scenario cannot express kubectl rollout restart. */
    is_simulated = !sequence_has(s, RESTART) && run_branch(t, b, SIMULATOR);
    if (t->rows.output == PRINT_SCENARIO && !is_simulated)
        return;
    t->row_count++;
    if (t->rows.output == PRINT_LIFE || t->rows.output == PRINT_SCENARIO)
        print_file(b, t->rows.output == PRINT_LIFE ? OPERATOR : SIMULATOR);
    else
        print_row(t, b, key);
    if (t->rows.output == PRINT_RUNS)
        print_run(s, &b->runs[OPERATOR], "the operator");
    if (t->rows.output == PRINT_RUNS && is_simulated)
        print_run(s, &b->runs[SIMULATOR], "the simulator");
}

static void walk(struct table *t, struct branch *b)
{
    if (b->parent)
        visit(t, b);
    for (int i = 0; i < ACTION_KINDS; i++) {
        for (enum moment moment = 0; moment < MOMENTS; moment++) {
            struct branch child = {.sequence = b->sequence, .parent = b};

            if (sequence_add(&child.sequence, &all_actions[i], moment) &&
                t->is_in_set(&child.sequence))
                walk(t, &child);
        }
    }
    for (int driver = 0; driver < DRIVERS; driver++)
        traffic_log_free(b->runs[driver].log);
}

static struct row_counts print_sequences(struct table *t)
{
    for (enum mode mode = 0; mode < MODES; mode++) {
        for (int quick = 0; quick <= 1; quick++) {
            walk(t, &(struct branch){.sequence = sequence_empty(mode, quick, 4, 90)});
            walk(t, &(struct branch){.sequence = sequence_empty(mode, quick, 8, 30)});
        }
    }
    if (t->row_count > 0 && t->rows.output == PRINT_ROW)
        print_counts(t);
    return (struct row_counts){t->row_count, t->fault_count};
}

static bool read_part(struct selection *t, const char *text)
{
    char *end;

    t->part = strtoul(text, &end, 10);
    t->part_count = *end == '/' ? strtoul(end + 1, &end, 10) : 0;
    return *end == '\0' && t->part >= 1 && t->part <= t->part_count;
}

static bool read_arguments(struct table *t, char **arg)
{
    for (; *arg && **arg == '-'; arg++) {
        if (strcmp(*arg, "--large") == 0)
            t->is_in_set = is_in_large_set;
        else if (strcmp(*arg, "--disturbances") == 0)
            t->of_disturbances = true;
        else if (strcmp(*arg, "--show") == 0)
            t->rows.output = PRINT_RUNS;
        else if (strcmp(*arg, "--life") == 0)
            t->rows.output = PRINT_LIFE;
        else if (strcmp(*arg, "--scenario") == 0)
            t->rows.output = PRINT_SCENARIO;
        else if (strcmp(*arg, "--part") == 0 && arg[1] && read_part(&t->rows, arg[1]))
            arg++;
        else
            return false;
    }
    t->rows.patterns = arg;
    return !t->of_disturbances ||
           (t->is_in_set == is_in_small_set && t->rows.output != PRINT_SCENARIO);
}

int main(int argc, char **argv)
{
    struct table t = {.is_in_set = is_in_small_set, .rows = {.part = 1, .part_count = 1}};
    struct row_counts counts;

    if (argc < 1 || !read_arguments(&t, argv + 1)) {
        (void)fputs(usage, stderr);
        return 2;
    }
    t.swarm = swarm_new();
    if (t.swarm == NULL)
        return 4;
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    counts = t.of_disturbances ? print_disturbances(t.swarm, &t.rows) : print_sequences(&t);
    swarm_free(t.swarm);
    if (counts.rows == 0) {
        (void)fputs("sequences: no row of this set matches\n", stderr);
        return 2;
    }
    return ferror(stdout) ? 4 : counts.faults > 0;
}
