#include "adapters/operator/command_result.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"

static const struct {
    const char *reason, *status;
} results[] = {
    [RESULT_UNKNOWN] = {"", ""},
    [RESULT_ACCEPTED] = {"Accepted", "Unknown"},
    [RESULT_CARRIED_OUT] = {"CarriedOut", "True"},
    [RESULT_REFUSED] = {"Refused", "False"},
};

struct command_report command_report_read(const cJSON *status, const char *command, int64_t id)
{
    const cJSON *condition = condition_find(status, COMMAND_TYPE);
    const char *message = json_text(condition, "message");
    char *name = build_text("%s %lld", command, (long long)id);
    const char *rest = starts_with(message, name) ? message + strlen(name) : NULL;
    struct command_report report = {command, id, RESULT_UNKNOWN, ""};

    free(name);
    if (rest == NULL || (*rest != '\0' && !starts_with(rest, ": ")))
        return report;
    for (unsigned i = RESULT_ACCEPTED; i <= RESULT_REFUSED; i++) {
        if (strcmp(json_text(condition, "reason"), results[i].reason) == 0)
            report.result = (enum command_result)i;
    }
    report.words = *rest ? rest + strlen(": ") : "";
    return report;
}

bool command_report_put(cJSON *status, const struct command_report *report, int64_t now_ms)
{
    const struct command_report stored = command_report_read(status, report->command, report->id);
    cJSON *condition = condition_find(status, COMMAND_TYPE);

    /* The first result is final. A new process refuses the same text as answered before. */
    if (stored.result > RESULT_ACCEPTED ||
        (stored.result == report->result && strcmp(stored.words, report->words) == 0))
        return false;
    if (condition == NULL) {
        condition = build_object("type", build_str(COMMAND_TYPE), NULL);
        build_append(json_get(status, "conditions"), condition);
    }
    build_set(condition, "status", build_str(results[report->result].status));
    build_set(condition, "reason", build_str(results[report->result].reason));
    build_set(condition, "message",
              build_strf("%s %lld%s%s", report->command, (long long)report->id,
                         *report->words ? ": " : "", report->words));
    build_set(condition, "lastTransitionTime", kube_time_json(now_ms));
    build_set(condition, "lastUpdateTime", kube_time_json(now_ms));
    return true;
}
