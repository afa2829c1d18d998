/*
 * How work grows with its input: the exponent between an input and one ten times as large. 1 is as
 * it should be, 2 is a square. Counted in instructions, the start of the program left out.
 */
#include <math.h>
#include <unistd.h>

#include "bench/count.h"

#define SMALL 1
#define LARGE 10

static char folder[64], program[256];

static FILE *create(const char *name, int size)
{
    char path[128];
    FILE *f;

    snprintf(path, sizeof path, "%s/%s%d.yaml", folder, name, size);
    f = fopen(path, "w");
    if (!f) {
        perror(path);
        exit(4);
    }
    return f;
}

static const char analysis[] =
    "analysis: {interval: 1m, threshold: 2, maxWeight: 50, stepWeight: 10, "
    "metrics: [{name: request-success-rate, thresholdRange: {min: 99}, "
    "interval: 1m}]";

/* A gate that stays closed for twelve hours. */
static void write_gate(int size)
{
    FILE *f = create("gate", size);

    fprintf(f,
            "canary: {provider: istio, %s, webhooks: [{name: g, type: confirm-promotion, url: "
            "\"http://g/\"}]}}\nhooks: {g: closed}\nuntil: %dh\n",
            analysis, 12 * size);
    fclose(f);
}

/* A release every half hour for half a day. */
static void write_releases(int size)
{
    FILE *f = create("releases", size);

    fprintf(f, "canary: {provider: istio, %s}}\ntimeline:\n", analysis);
    for (int i = 0; i < 24 * size; i++)
        fprintf(f, "  - {at: %dm, deploy: v%d}\n", 30 * i, i + 2);
    fclose(f);
}

static void add_canaries(FILE *f, int count)
{
    for (int i = 0; i < count; i++)
        fprintf(f,
                "---\napiVersion: flagger.app/v1beta1\nkind: Canary\nmetadata: {name: c%d, "
                "namespace: test}\nspec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: "
                "Deployment, name: c%d}, service: {port: 80}, %s}}\n",
                i, i, analysis);
}

static void write_canaries(int size)
{
    FILE *f = create("canaries", size);

    add_canaries(f, 40 * size);
    fclose(f);
}

/* One scenario with 100 and with 1,000 Canaries, and with expectations for each. */
static void write_fleet(int size)
{
    FILE *f = create("fleet", size);

    add_canaries(f, 100 * size);
    fputs("---\nmetrics: {request-success-rate: 99.5}\n"
          "expect: {phase: Succeeded, maxWeight: 50}\n",
          f);
    fclose(f);
}

/* A Canary's paths are compared with those of all Ingresses of its namespace. */
static void write_ingresses(int size)
{
    FILE *f = create("ingresses", size);

    for (int i = 0; i < 40 * size; i++)
        fprintf(f,
                "---\napiVersion: flagger.app/v1beta1\nkind: Canary\nmetadata: {name: c%d}\n"
                "spec: {provider: nginx, targetRef: {apiVersion: apps/v1, kind: Deployment, name: "
                "c%d}, ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: c%d}, "
                "service: {port: 80}, %s}}\n"
                "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: c%d}\n"
                "spec: {rules: [{host: c%d.test, http: {paths: [{path: /, pathType: Prefix, "
                "backend: {service: {name: c%d, port: {number: 80}}}}]}}]}\n",
                i, i, i, analysis, i, i, i);
    fclose(f);
}

/* For each Canary, CM785 looks for a route to its new version. */
static void write_blue_greens(int size)
{
    FILE *f = create("blue-greens", size);

    for (int i = 0; i < 40 * size; i++)
        fprintf(f,
                "---\napiVersion: flagger.app/v1beta1\nkind: Canary\nmetadata: {name: c%d}\n"
                "spec: {provider: contour, targetRef: {apiVersion: apps/v1, kind: Deployment, "
                "name: c%d}, service: {port: 80}, analysis: {interval: 1m, threshold: 2, "
                "iterations: 5, metrics: [{name: request-success-rate, threshold: 99}]}}\n"
                "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: i%d}\n"
                "spec: {defaultBackend: {service: {name: s%d, port: {number: 80}}}}\n",
                i, i, i, i);
    fclose(f);
}

/* One Canary, beside 1,000 and 10,000 objects with a warning each. */
static void write_findings(const char *name, int size)
{
    FILE *f = create(name, size);

    fprintf(f,
            "apiVersion: flagger.app/v1beta1\nkind: Canary\nmetadata: {name: c}\nspec: {provider: "
            "istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: c}, service: {port: "
            "80}, %s}}\n",
            analysis);
    for (int i = 0; i < 1000 * size; i++)
        fprintf(
            f,
            "---\napiVersion: flagger.app/v1beta1\nkind: AlertProvider\nmetadata: {name: %s%d}\n"
            "spec: {type: slack, channel: c, address: \"https://hooks.slack.com/services/A\"}\n",
            name, i);
    fclose(f);
}

/* 400 and 4,000 objects. */
static void write_rollouts(int size)
{
    FILE *f = create("rollouts", size);

    for (int i = 0; i < 200 * size; i++)
        fprintf(f,
                "---\napiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: r%d}\n"
                "spec: {replicas: 4, selector: {matchLabels: {app: r%d}}, template: {metadata: "
                "{labels: {app: r%d}}}, strategy: {canary: {steps: [{setWeight: 25}]}}}\n"
                "---\napiVersion: v1\nkind: Service\nmetadata: {name: r%d}\n"
                "spec: {selector: {app: r%d}, ports: [{port: 80}]}\n",
                i, i, i, i, i);
    fclose(f);
}

/* One application in 40 and in 400 folders. */
static void write_folders(int size)
{
    char command[400];

    snprintf(command, sizeof command,
             "for i in $(seq %d); do to=%s/folders%d/e$i; mkdir -p $to && cp "
             "bench/application.yaml $to || exit; done",
             40 * size, folder, size);
    if (system(command) != 0)
        exit(4);
}

/* 10 and 100 applications in one namespace, whose monitors select the Services of all of them. */
static void write_neighbours(int size)
{
    char command[400];

    snprintf(command, sizeof command,
             "for i in $(seq %d); do sed -E \"s/web|admin|old/&$i/g\" bench/application.yaml || "
             "exit; echo ---; done >%s/neighbours%d.yaml",
             10 * size, folder, size);
    if (system(command) != 0)
        exit(4);
}

/* `arguments` with `@` for the folder, and `#` for the size. */
static void grow_at_most(const char *name, const char *arguments, double exponent)
{
    double start = count(program, "--version", true), cost[2];

    for (int i = 0; i < 2; i++) {
        char line[400];
        size_t len = 0;

        for (const char *p = arguments; *p && len < sizeof line - sizeof folder; p++) {
            if (*p == '@')
                len += (size_t)snprintf(line + len, sizeof line - len, "%s", folder);
            else if (*p == '#')
                len += (size_t)snprintf(line + len, sizeof line - len, "%d", i ? LARGE : SMALL);
            else
                line[len++] = *p;
        }
        line[len] = '\0';
        cost[i] = count(program, line, true) - start;
    }
    if (start > 0 && cost[0] > 0)
        figure_at_most(name, log10(cost[1] / cost[0]), "exponent", NO_LIMIT, exponent);
    else
        fprintf(stderr, "%s: not counted: valgrind is not here\n", name);
}

static void grow(const char *name, const char *arguments)
{
    grow_at_most(name, arguments, 1.15);
}

int main(void)
{
    const char *build = getenv("BUILD");
    char command[128];

    snprintf(program, sizeof program, "%s/coalmine", build ? build : "build");
    snprintf(folder, sizeof folder, "/tmp/coalmine-growth-XXXXXX");
    if (!mkdtemp(folder)) {
        perror(folder);
        return 4;
    }
    for (int size = SMALL; size <= LARGE; size += LARGE - SMALL) {
        write_gate(size);
        write_releases(size);
        write_canaries(size);
        write_fleet(size);
        write_ingresses(size);
        write_blue_greens(size);
        write_findings("before", size);
        write_findings("after", size);
        write_rollouts(size);
        write_folders(size);
        write_neighbours(size);
    }
    grow("growth-timeline", "simulate @/gate#.yaml");
    grow("growth-database", "simulate @/releases#.yaml --db @/run#.db");
    grow("growth-page", "report @/run#.db --html -o @/run#.html");
    grow("growth-scenario-canaries", "test @/fleet#.yaml");
    grow("growth-check", "check @/canaries#.yaml");
    grow("growth-check-folders", "check @/folders#");
    grow("growth-check-blue-green", "check @/blue-greens#.yaml");
    /* Each Canary is compared with each monitor, so a small part grows with the square. */
    grow_at_most("growth-check-monitors", "check @/neighbours#.yaml", 1.3);
    grow("growth-diff-findings", "diff @/before#.yaml @/after#.yaml");
    grow("growth-explain", "explain @/canaries#.yaml");
    grow("growth-render", "render @/canaries#.yaml");
    grow("growth-convert", "convert --provider linkerd @/canaries#.yaml");
    grow("growth-convert-ingress", "convert --provider gatewayapi:v1 @/ingresses#.yaml");
    grow("growth-convert-argo", "convert @/rollouts#.yaml");
    snprintf(command, sizeof command, "rm -rf %s", folder);
    return system(command) == 0 ? 0 : 4;
}
