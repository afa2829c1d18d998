/*
 * adapters/operator/command_result.h — the condition Command, which says what became of the last
 * command that had an `id`. With it, a sender needs no permission to list Events.
 *
 *     type: Command
 *     status: "False"      # "True" once it is carried out, "Unknown" while it is only accepted
 *     reason: Refused      # or Accepted, CarriedOut
 *     message: "abort 1714557720000: Nothing to abort: …"
 */
#ifndef COALMINE_OPERATOR_COMMAND_RESULT_H
#define COALMINE_OPERATOR_COMMAND_RESULT_H

#include <stdint.h>

#include "adapters/base/json.h"

#define COMMAND_TYPE "Command"

enum command_result { RESULT_UNKNOWN, RESULT_ACCEPTED, RESULT_CARRIED_OUT, RESULT_REFUSED };

struct command_report {
    const char *command;
    int64_t id;
    enum command_result result;
    const char *words; /* the operator's answer, as in its Event; "" = none */
};

/*
 * Read from `status` what became of the command with this name and id. The result is RESULT_UNKNOWN
 * if the condition is absent or about another command. The words are borrowed from `status`.
 */
struct command_report command_report_read(const cJSON *status, const char *command, int64_t id);
/* Put `report` into the conditions of `status`. Returns whether that changed them. */
bool command_report_put(cJSON *status, const struct command_report *report, int64_t now_ms);

#endif
