/*
 * tests/support/processes.h — Coalmine as real processes, with `coalmine cluster` and a mock server
 * on loopback. They run in an empty folder, and get only the environment that the test names.
 */
#ifndef COALMINE_TESTS_SUPPORT_PROCESSES_H
#define COALMINE_TESTS_SUPPORT_PROCESSES_H

#include <check.h>

#include "adapters/base/arena.h"
#include "adapters/http/server.h"

/* Format a text that lasts until the end of the test. So do all texts below. */
#define TEXT(...) arena_printf(live.arena, __VA_ARGS__)

#define WAIT_UNTIL(condition)                                                                      \
    for (int tries = 0; !(condition); tries++)                                                     \
    live_wait(tries, #condition)

extern struct live {
    struct arena *arena;
    const char *program;     /* that live_start runs; $BUILD/coalmine at first */
    const char *environment; /* for live_start: "NAME=VALUE ..." */
    const char *api, *mock;  /* "http://127.0.0.1:PORT" */
    const char *folder;
    const char *body; /* of the last answer to live_ask */
} live;

/* A checked fixture. */
void live_setup(void);
void live_teardown(void);

void live_sleep(int64_t ms);
/* Sleep between two tries of WAIT_UNTIL, and fail the test after too many. */
void live_wait(int tries, const char *condition);

void live_write(const char *name, const char *text);
/* Read a file of the folder; "" if it is missing. */
const char *live_read(const char *name);
/* Run a shell command in the folder, and return its output. $root is the checkout. */
const char *live_shell(const char *command);

/* Start the program with these words of the shell. Its output goes to the file `log`. */
void live_start(const char *log, const char *arguments);
/* Wait for a line with `prefix` in the file `log`, and return the rest of that line. */
const char *live_line_after(const char *log, const char *prefix);
/* Start a cluster with the CRDs and these objects. It writes the file `kubeconfig`. */
void live_start_cluster(const char *yaml);
/* Start an operator that logs to the file `log`, and return the URL of its port. */
const char *live_start_operator(const char *options);
/* Write the YAML of a namespace, a Deployment and its Canary, with more members for the Canary. */
const char *live_application(const char *ns, const char *name, const char *annotations,
                             const char *analysis);

/* Send a request and return its status. `headers` has lines of "Name: value". */
int live_ask(const char *method, const char *url, const char *headers, const char *body);
/* Get an object of the cluster, and check whether it contains `text`. */
bool live_object_has(const char *path, const char *text);
void live_create(const char *path, const char *yaml);
void live_patch(const char *path, const char *json);
/* Connect to the port of `url` on loopback, send `text`, and return the socket. */
int live_send(const char *url, const char *text);

/*
 * Answer as a Prometheus whose every value is 1. Never answer a path with /hang. Refuse a path with
 * /refuse, and quote the passwords made-up-1 to made-up-9.
 */
void mock_answer(void *ctx, struct server_call *call);
/* Count how often `text` occurs in the hosts, paths and Authorization headers of its requests. */
int mock_heard(const char *text);

#endif
