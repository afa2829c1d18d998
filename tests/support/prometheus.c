#include "tests/support/prometheus.h"

#include <arpa/inet.h>
#include <check.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static char dir[] = "/tmp/coalmine-prometheus-XXXXXX";
static char url[96];
static pid_t process;

uint16_t free_port(void)
{
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t len = sizeof at;
    int fd = socket(AF_INET, SOCK_STREAM, 0);

    ck_assert(fd >= 0 && bind(fd, (struct sockaddr *)&at, len) == 0);
    ck_assert_int_eq(getsockname(fd, (struct sockaddr *)&at, &len), 0);
    close(fd);
    return ntohs(at.sin_port);
}

const char *prometheus_missing(void)
{
    return system("command -v prometheus promtool >/dev/null 2>&1") == 0 ? NULL : "Prometheus";
}

/* The child asserts nothing: each assertion writes to the file from which the parent reads how its
 * tests went. */
pid_t spawn(const char *command)
{
    pid_t child = fork();

    if (child == 0) {
        execl("/bin/sh", "sh", "-c", command, (char *)NULL);
        _exit(127);
    }
    ck_assert_int_gt(child, 0);
    return child;
}

static void run(const char *command)
{
    ck_assert_msg(system(command) == 0, "%s", command);
}

static FILE *create(const char *name)
{
    char path[128];
    FILE *f;

    snprintf(path, sizeof path, "%s/%s", dir, name);
    f = fopen(path, "w");
    ck_assert_msg(f != NULL, "cannot write %s", path);
    return f;
}

void prometheus_start(void (*write)(FILE *f))
{
    char command[512];
    uint16_t port = free_port();
    FILE *f;

    ck_assert_ptr_nonnull(mkdtemp(dir));
    f = create("history.txt");
    write(f);
    fprintf(f, "# EOF\n");
    fclose(f);
    snprintf(command, sizeof command,
             "promtool tsdb create-blocks-from openmetrics %s/history.txt %s/data >%s/log 2>&1",
             dir, dir, dir);
    run(command);
    f = create("p.yml");
    fputs("global: {}\n", f);
    fclose(f);
    snprintf(url, sizeof url, "http://127.0.0.1:%u", port);
    snprintf(command, sizeof command,
             "exec prometheus --config.file=%s/p.yml --storage.tsdb.path=%s/data "
             "--web.listen-address=127.0.0.1:%u >%s/log 2>&1",
             dir, dir, port, dir);
    process = spawn(command);
}

const char *prometheus_address(void)
{
    return url;
}

void prometheus_stop(void)
{
    char command[128];

    kill(process, SIGKILL);
    waitpid(process, NULL, 0);
    snprintf(command, sizeof command, "rm -rf %s", dir);
    run(command);
}

struct metric_provider *prometheus_wait(struct arena *arena, struct http_client *http)
{
    struct metric_provider_spec spec = {.type = "prometheus", .address = url};
    const char *why = "not asked";
    struct metric_provider *p = metric_provider_new(arena, &spec, &why);

    why = "not asked";
    for (int i = 0; i < 400 && why; i++) {
        struct timespec pause = {0, 50000000};

        why = metric_provider_online(p, http, clock_real(), arena);
        if (why)
            nanosleep(&pause, NULL);
    }
    ck_assert_msg(!why, "%s", why);
    return p;
}
