/*
 * What an export costs `simulate`: the instructions for each row that it reads, and for each start
 * of `--start any` on a month. Both count the whole command, so they include every pass.
 */
#include <errno.h>

#include "bench/count.h"

constexpr int DAY_ROWS = 1440;
constexpr int MONTH_ROWS = 30 * DAY_ROWS;
constexpr time_t FIRST_SECOND = 1772323200; /* 2026-03-01 */

/* How a tool writes a table. */
struct style {
    const char *name, *header, *time_format; /* of strftime(); NULL = seconds since 1970 */
    int decimals;
};

static const struct style styles[] = {
    {"iso", "time,value", "%Y-%m-%dT%H:%M:%SZ", 3},
    {"grafana", "\"Time\",\"success rate\"", "%Y-%m-%d %H:%M:%S", 14},
    {"spreadsheet", "Date,Success rate", "%m/%d/%Y %H:%M", 2},
    {"epoch", "timestamp,value", nullptr, 14},
};

static FILE *create(char path[512], const char *name)
{
    FILE *f = fopen(built(path, name), "w");

    if (!f) {
        fprintf(stderr, "bench_export: %s: %s\n", path, strerror(errno));
        exit(4);
    }
    return f;
}

/* Write a row for each minute. Values vary, and about one in a hundred is below the minimum. */
static void write_export(const struct style *style, int rows)
{
    char path[512], time[40];
    FILE *f = create(path, "bench/export.csv");
    unsigned draw = 1;

    fprintf(f, "%s\n", style->header);
    for (int i = 0; i < rows; i++) {
        const time_t second = FIRST_SECOND + 60 * (time_t)i;
        struct tm date;

        draw = draw * 1664525 + 1013904223;
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
        if (!style->time_format ||
            strftime(time, sizeof time, style->time_format, gmtime_r(&second, &date)) == 0)
            (void)snprintf(time, sizeof time, "%lld", (long long)second);
#pragma GCC diagnostic pop
        fprintf(f, "%s,%.*f\n", time, style->decimals, 100 - 1.01 * draw / 4294967296.0);
    }
    (void)fclose(f);
}

/* Count `simulate` with these options, on the export that was written last. */
static double count_simulate(const char *options)
{
    char program[512], path[512], arguments[700];
    FILE *f = create(path, "bench/export.yaml");

    fputs("canary:\n"
          "  provider: istio\n"
          "  analysis: {interval: 1m, threshold: 5, stepWeight: 10, maxWeight: 50,\n"
          "    metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]}\n"
          "metrics: {request-success-rate: {csv: export.csv}}\n",
          f);
    (void)fclose(f);
    (void)snprintf(arguments, sizeof arguments, "simulate '%s' %s", path, options);
    return count(built(program, "coalmine"), arguments, true);
}

static void measure_rows(const struct style *style)
{
    char name[64];
    double one_day;

    write_export(style, DAY_ROWS);
    one_day = count_simulate("");
    write_export(style, 3 * DAY_ROWS);
    (void)snprintf(name, sizeof name, "export-%s-work-of-each-row", style->name);
    count_print(name, (count_simulate("") - one_day) / (2 * DAY_ROWS), 6000);
}

int main(void)
{
    constexpr int STARTS = 3 * MONTH_ROWS; /* as written, and under two settings */

    for (size_t i = 0; i < sizeof styles / sizeof *styles; i++)
        measure_rows(&styles[i]);
    write_export(&styles[0], MONTH_ROWS);
    /* To simulate a start takes about 200,000. */
    count_print("export-month-any-start-work-of-each",
                count_simulate("--start=any --set=analysis.threshold=1,2") / STARTS, 12e3);
    return 0;
}
