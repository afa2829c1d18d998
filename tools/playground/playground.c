#include "tools/playground/playground.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/base/clock.h"
#include "adapters/base/shell_word.h"
#include "tools/check/embedded.h"
#include "tools/playground/child.h"
#include "tools/playground/shop.h"
#include "tools/ui/ui.h"

#define LOOK_MS 250
#define LINGER_MS 15000
/* The operator writes its Events a moment after the status. */
#define EVENTS_LATE_MS 500
/* The Events of the setup read like trouble ("not ready"), so they show only if it takes longer. */
#define SETUP_MS_MAX 60000

/* The playground's processes, in the order in which they start. */
enum part { CLUSTER, OPERATOR, PAGE, PART_COUNT };

struct playground {
    struct arena *arena;
    const char *folder, *kubeconfig, *record, *page;
    struct playground_child parts[PART_COUNT];
    struct shop shop;
    size_t outcome_count;
};

static const struct {
    struct shop_version version;
    const char *words;
} tour[] = {
    /* A rollback takes fewer steps than a promotion, so the first verdict comes sooner. */
    {{"shop:2", 5, SHOP_USUAL_LATENCY_MS}, "which fails 5% of its requests"},
    {{"shop:3", 0, SHOP_USUAL_LATENCY_MS}, "which fixes that"},
};
#define TOUR_LENGTH (sizeof tour / sizeof *tour)

static volatile sig_atomic_t is_ending;

static void on_signal(int signo)
{
    (void)signo;
    is_ending = 1;
}

static void catch_signals(void)
{
    static const int signals[] = {SIGINT, SIGTERM, SIGHUP, SIGPIPE};
    const struct sigaction action = {.sa_handler = on_signal};

    for (size_t i = 0; i < sizeof signals / sizeof *signals; i++)
        sigaction(signals[i], &action, NULL);
}

/* ---- the folder ---- */

static const char *path_of(const struct playground *p, const char *name)
{
    return arena_printf(p->arena, "%s/%s", p->folder, name);
}

static bool write_objects(const char *path)
{
    const struct embedded_file *const tables[] = {embedded_crds, embedded_playground};
    FILE *file = fopen(path, "w");
    bool written = true;

    if (!file)
        return false;
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        for (const struct embedded_file *f = tables[i]; f->name; f++)
            written = written && fprintf(file, "---\n%s\n", (const char *)f->bytes) > 0;
    }
    return fclose(file) == 0 && written;
}

static bool make_folder(struct playground *p)
{
    const char *given = getenv("TMPDIR"), *parent = given && *given ? given : "/tmp";

    p->folder = mkdtemp(arena_printf(p->arena, "%s/coalmine-playground-XXXXXX", parent));
    if (!p->folder || !write_objects(path_of(p, "objects.yaml"))) {
        (void)fprintf(stderr, "coalmine playground: cannot write in %s: %s; set TMPDIR\n", parent,
                      strerror(errno));
        return false;
    }
    p->kubeconfig = path_of(p, "kubeconfig");
    p->record = path_of(p, "flight.db");
    return true;
}

static void remove_folder(const struct playground *p)
{
    struct dirent **entries = NULL;
    const int count = scandir(p->folder, &entries, NULL, alphasort);

    for (int i = 0; i < count; i++) {
        if (entries[i]->d_name[0] != '.')
            unlink(path_of(p, entries[i]->d_name));
        free(entries[i]);
    }
    free((void *)entries);
    rmdir(p->folder);
}

/* ---- the parts ---- */

static void report_end(const struct playground_child *part)
{
    FILE *log = fopen(part->log, "r");
    char line[1024];

    (void)fprintf(stderr, "coalmine playground: `coalmine %s` has ended\n", part->verb->name);
    if (!log)
        return;
    while (fgets(line, sizeof line, log))
        (void)fputs(line, stderr);
    (void)fclose(log);
}

static bool start(const struct playground *p, struct playground_child *part,
                  const char *const *argv)
{
    int rc;

    part->log = path_of(p, arena_printf(p->arena, "%s.log", part->verb->name));
    rc = child_start(part, argv);
    if (rc != 0)
        (void)fprintf(stderr, "coalmine playground: cannot start `coalmine %s`: %s\n",
                      part->verb->name, strerror(-rc));
    return rc == 0;
}

/* Start a server as a child process. Returns the address that it prints, or NULL. */
static const char *start_server(const struct playground *p, struct playground_child *part,
                                const char *const *argv)
{
    const char *address;

    if (!start(p, part, argv))
        return NULL;
    address = child_first_line(part, p->arena);
    if (!address && !is_ending)
        report_end(part);
    return address;
}

static bool start_parts(struct playground *p, const struct playground_options *o)
{
    const char *api = start_server(
        p, &p->parts[CLUSTER],
        (const char *[]){"--port", arena_printf(p->arena, "%u", o->api_port), "--apply",
                         path_of(p, "objects.yaml"), "--write-kubeconfig", p->kubeconfig, NULL});

    if (!api || !start(p, &p->parts[OPERATOR],
                       (const char *[]){
                           "--kubeconfig", p->kubeconfig, "--record", p->record, "--address",
                           "127.0.0.1", "--port", "0", "--zap-encoding", "console", "--event-burst",
                           "100000", /* the terminal shows them all */
                           "--metrics-server", arena_printf(p->arena, "%s/prometheus", api), NULL}))
        return false;
    p->page =
        start_server(p, &p->parts[PAGE],
                     (const char *[]){"--kubeconfig", p->kubeconfig, "--record", p->record,
                                      "--port", arena_printf(p->arena, "%u", o->page_port), NULL});
    p->shop.port = (unsigned)strtoul(strrchr(api, ':') + 1, NULL, 10);
    p->shop.http = p->page ? http_client_curl_new() : NULL;
    return p->shop.http != NULL;
}

static bool all_parts_run(struct playground *p)
{
    for (size_t i = 0; i < PART_COUNT; i++) {
        if (!child_runs(&p->parts[i])) {
            report_end(&p->parts[i]);
            return false;
        }
    }
    return true;
}

/* ---- the tour ---- */

static void print_welcome(void)
{
    puts("The real operator now runs against a simulated cluster. Ctrl-C ends both.\n\n"
         "The application is shop:1. Its Canary gives a new version 20% of the traffic, then 50%.\n"
         "It requires 99% of the requests to succeed, within 500 ms.\n\n"
         "First the operator copies shop to shop-primary, which will serve the traffic.\n"
         "That takes ten seconds.");
}

static void print_ready(const struct playground *p)
{
    if (ui_has_page())
        printf("\nReady. Open the dashboard in a browser: %s\n", p->page);
    else
        printf("\nReady. This binary was built without its dashboard; `make ui` adds it.\n"
               "Only the dashboard's JSON API is available, at %s\n",
               p->page);
}

static void print_invitation(const struct playground *p, bool has_time_to_abort)
{
    printf("\nNow deploy a version yourself, from another terminal:\n"
           "    coalmine playground --api-port %u --push shop:4\n"
           "    coalmine playground --api-port %u --push shop:5 --latency 900ms\n"
           "    coalmine playground --api-port %u --push shop:6 --errors 2%%\n",
           p->shop.port, p->shop.port, p->shop.port);
    if (has_time_to_abort)
        printf("A bad version now has 100 seconds until its rollback, so you can stop it first:\n"
               "    coalmine abort --kubeconfig %s shop\n",
               shell_word(p->kubeconfig).text);
    printf("Ask what has happened:\n"
           "    coalmine why %s shop\n"
           "    coalmine status --kubeconfig %s\n"
           "kubectl and helm work with that kubeconfig too. Ctrl-C ends the playground.\n\n",
           shell_word(p->record).text, shell_word(p->kubeconfig).text);
}

/* Leave time to look at the failed release in the dashboard. */
static void linger(void)
{
    const struct clock *clock = clock_real();

    printf("The dashboard shows why. The fix follows in %d seconds.\n", LINGER_MS / 1000);
    for (int ms = 0; ms < LINGER_MS && !is_ending && fflush(stdout) == 0; ms += LOOK_MS)
        clock->sleep_ms(clock->self, LOOK_MS);
}

/*
 * Print the outcome of a release, and deploy the tour's next version. Returns false if that deploy
 * fails.
 */
static bool go_on(struct playground *p, enum shop_outcome outcome)
{
    const size_t step = p->outcome_count++;

    if (step == 0)
        print_ready(p);
    if (outcome == SHOP_PROMOTED)
        puts("Promoted: all traffic now goes to the new version.");
    if (outcome == SHOP_ROLLED_BACK)
        puts("Rolled back: all traffic goes to the previous version again.");
    if (step == TOUR_LENGTH)
        print_invitation(p, shop_slow_rollbacks(&p->shop));
    if (step >= TOUR_LENGTH)
        return true;
    if (outcome == SHOP_ROLLED_BACK)
        linger();
    if (is_ending)
        return true;
    printf("\nDeploying %s, %s.\n", tour[step].version.image, tour[step].words);
    if (shop_push(&p->shop, &tour[step].version) || is_ending)
        return true;
    (void)fputs("coalmine playground: cannot change the Deployment shop\n", stderr);
    return false;
}

static bool follow(struct playground *p)
{
    const struct clock *clock = clock_real();

    p->shop.began_ms = clock->mono_ms(clock->self);
    print_welcome();
    while (!is_ending && fflush(stdout) == 0) {
        enum shop_outcome outcome;

        if (!all_parts_run(p))
            return false;
        outcome = shop_next_outcome(&p->shop);
        clock->sleep_ms(clock->self, outcome == SHOP_NO_NEWS ? LOOK_MS : EVENTS_LATE_MS);
        if (p->outcome_count > 0 || clock->mono_ms(clock->self) - p->shop.began_ms > SETUP_MS_MAX)
            shop_print_events(&p->shop, stdout);
        else if (outcome != SHOP_NO_NEWS)
            shop_print_events(&p->shop, NULL);
        if (outcome != SHOP_NO_NEWS && !go_on(p, outcome))
            return false;
    }
    return true;
}

int playground_run(const struct playground_options *options)
{
    struct playground p = {
        .arena = arena_new(0),
        .parts = {[CLUSTER] = {.verb = options->cluster},
                  [OPERATOR] = {.verb = options->operator}, [PAGE] = {.verb = options->ui}}};
    bool played;

    catch_signals();
    played = p.arena && make_folder(&p) && start_parts(&p, options) && follow(&p);
    if (p.shop.http)
        http_client_curl_free(p.shop.http);
    for (size_t i = PART_COUNT; i > 0; i--)
        child_stop(&p.parts[i - 1]);
    if (p.folder)
        remove_folder(&p);
    arena_free(p.arena);
    return played || is_ending ? EXIT_YES : EXIT_WORLD;
}
