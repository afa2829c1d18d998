#include "tools/client/command_print.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/args/offered_commands.h"

static bool wants_json(const struct args *args)
{
    return strcmp(args_get(args, "output", "text"), "json") == 0;
}

/* Print the object as JSON, and free it. */
static void print_object(const struct args *args, cJSON *object)
{
    char *text;

    offered_edit_json(object, cluster_options_of(args));
    text = json_print(object);
    puts(text ? text : "");
    free(text);
    json_free(object);
}

/* ---- one Canary ---- */

static void print_json(const struct args *args, const char *ns, const char *name,
                       const char *command, const struct command_answer *a)
{
    cJSON *object = build_object("namespace", build_str(ns), "name", build_str(name), "asked",
                                 build_str(command), "answered", build_bool(a->answered), "refused",
                                 build_bool(a->refused), "phase", build_str(a->phase), "said",
                                 build_str(a->said), "taken", build_bool(a->taken), "images",
                                 build_given(a->images), "stillServes",
                                 build_bool(a->still_serves), nullptr);

    print_object(args, object);
}

static const char *outcome_of(const struct command_answer *a)
{
    if (a->is_unreadable)
        return "asked for, but the answer cannot be read";
    if (a->is_replaced)
        return "asked for";
    if (a->refused)
        return "was refused";
    if (a->is_done)
        return "was carried out";
    if (a->answered && a->skips_events)
        return "has reached the operator";
    if (a->answered && a->lacks_events)
        return "is no longer pending, but only an Event says whether it was carried out; that "
               "needs permission to list events";
    if (a->answered)
        return "is no longer pending, but nothing says that it was carried out";
    if (a->rolls_back)
        return "has begun";
    if (a->taken)
        return "has begun, but is not carried out yet";
    if (a->lacks_events)
        return "asked for, and is not carried out yet; only an Event says whether it has begun, "
               "and they cannot be listed; that needs permission to list events";
    return "asked for, but no operator has answered; it waits in the Canary until one does";
}

/* Returns false if the operator's own words have to explain the result. */
static bool add_result(struct strbuf *line, const char *command, const struct command_answer *a)
{
    const char *images = a->images && *a->images ? a->images : nullptr;

    if (!a->is_done || !*a->said)
        return false;
    if (a->promotes && images) {
        strbuf_adds(line, "promote was carried out: promoting ");
        quote_line(line, images);
        strbuf_adds(line, " without further checks");
    } else if (is_same_text(command, "pause") || is_same_text(command, "resume")) {
        strbuf_adds(line, is_same_text(command, "pause") ? "paused" : "resumed");
        if (a->share >= 0)
            strbuf_addf(line, " at %d%%", a->share);
    } else if (is_same_text(command, "abort") && is_same_text(a->phase, "Failed") &&
               event_text_is_rollback(a->said)) {
        strbuf_adds(line, "aborted ");
        quote_line(line, or_default(images, "the release"));
        strbuf_adds(line, a->still_serves ? ", but it still serves, because the primary is not "
                                            "ready.\nOnce it is, the traffic returns to "
                                          : ", and rolled back to ");
        quote_line(line, images && a->old_images && strcmp(images, a->old_images) != 0
                             ? a->old_images
                             : "the old version");
    } else {
        return false;
    }
    return true;
}

static void add_answer(struct strbuf *line, const char *command, const struct command_answer *a)
{
    strbuf_addf(line, "%s %s%s", command, outcome_of(a), *a->said ? ": " : "");
    quote_line(line, a->said);
    if (*a->phase) {
        strbuf_adds(line, "\nthe release is ");
        quote_line(line, a->rolls_back ? "rolling back" : a->phase);
    }
    if (a->images && *a->images && !a->refused) {
        strbuf_addf(line, "\n%s applies to the version ", command);
        quote_line(line, a->images);
    }
}

static void print_text(const struct args *args, const char *ns, const char *name,
                       const char *command, const struct command_answer *a)
{
    struct strbuf line = STRBUF_INIT;

    strbuf_addf(&line, "%s/%s: ", ns, name);
    if (!add_result(&line, command, a))
        add_answer(&line, command, a);
    if (a->group && a->taken && !a->refused && strcmp(command, "abort") == 0)
        strbuf_addf(&line, "; the members of group %s that are under way go back, too", a->group);
    offered_printf(stdout, args, "%s\n", strbuf_str(&line));
    strbuf_release(&line);
}

void command_print_answer(const struct args *args, const char *ns, const char *name,
                          const char *command, const struct command_answer *a)
{
    if (wants_json(args))
        print_json(args, ns, name, command, a);
    else
        print_text(args, ns, name, command, a);
}

void command_print_reason(const struct args *args, const struct command_item *item)
{
    (void)fflush(stdout);
    offered_printf(stderr, args, "coalmine: %s/%s: %s\n", item->ns, item->name,
                   or_no_memory(item->plan.why));
}

/* ---- several Canaries ---- */

static const char *list_of(const struct command_job *job, const struct command_item *item)
{
    switch (item->plan.outlook) {
    case COMMAND_FITS:
    case COMMAND_MAY_FIT:
        return item->is_sent ? "sent" : "skipped";
    case COMMAND_POINTLESS:
        return "unchanged";
    case COMMAND_SPARED:
        return command_is_freeze(&job->context) ? "keptPaused" : "skipped";
    case COMMAND_REFUSED:
        return "refused";
    case COMMAND_MISSING:
        return "missing";
    case COMMAND_BUSY:
    case COMMAND_FAILED:
        break;
    }
    return "failed";
}

static bool is_unanswered(const struct command_answer *a)
{
    return !a->refused && !a->answered && !a->is_replaced;
}

static cJSON *build_report(const struct command_job *job)
{
    static const char *const lists[] = {"sent",       "unchanged", "keptPaused", "failed",
                                        "unanswered", "skipped",   "refused",    "missing"};
    cJSON *report = build_object("asked", build_str(job->context.order.command), nullptr);

    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++)
        build_set(report, lists[i], build_list(nullptr));
    for (size_t i = 0; i < job->count; i++) {
        const struct command_item *item = &job->items[i];
        const struct command_answer *a = &item->answer;
        const char *second = !item->is_sent     ? nullptr
                             : a->refused       ? "refused"
                             : is_unanswered(a) ? "unanswered"
                                                : nullptr;

        build_append(json_get(report, list_of(job, item)),
                     build_strf("%s/%s", item->ns, item->name));
        if (second)
            build_append(json_get(report, second), build_strf("%s/%s", item->ns, item->name));
    }
    return report;
}

static void print_item(const struct args *args, const struct command_job *job,
                       const struct command_item *item)
{
    const enum command_outlook outlook = item->plan.outlook;

    if (item->is_sent && !wants_json(args))
        print_text(args, item->ns, item->name, job->context.order.command, &item->answer);
    else if (outlook == COMMAND_SPARED && !wants_json(args))
        offered_printf(stdout, args, "%s/%s %s\n", item->ns, item->name, item->plan.why);
    else if (item->plan.why && outlook != COMMAND_SPARED &&
             (outlook != COMMAND_POINTLESS || job->context.is_named))
        command_print_reason(args, item);
}

/* Count the commands that the operator has begun, and has not finished yet. */
static size_t count_begun(const struct command_job *job)
{
    size_t count = 0;

    for (size_t i = 0; i < job->count; i++) {
        const struct command_answer *a = &job->items[i].answer;

        count += job->items[i].is_sent && is_unanswered(a) && (a->taken || a->rolls_back);
    }
    return count;
}

void command_print_several(const struct args *args, const struct command_job *job)
{
    cJSON *report = build_report(job);
    const size_t sent = json_count(json_get(report, "sent"));
    const size_t begun = count_begun(job);
    const size_t open = json_count(json_get(report, "unanswered")) - begun;

    for (size_t i = 0; i < job->count; i++)
        print_item(args, job, &job->items[i]);
    if (wants_json(args)) {
        print_object(args, report);
        return;
    }
    printf("%s asked for %zu %s; %zu needed no change\n", job->context.order.command, sent,
           sent == 1 ? "Canary" : "Canaries", json_count(json_get(report, "unchanged")));
    if (open > 0)
        offered_printf(stdout, args,
                       "no answer has been seen from %zu of them; `coalmine status` shows which\n",
                       open);
    else if (begun > 0)
        printf("the operator is still carrying out %zu of them\n", begun);
    else if (sent > 0)
        puts("the operator has answered all of them");
    json_free(report);
}

void command_print_promotions(const struct command_job *job)
{
    struct strbuf out = STRBUF_INIT;

    for (size_t i = 0; i < job->count; i++) {
        const struct command_item *item = &job->items[i];

        if (!command_is_to_send(item->plan.outlook))
            continue;
        strbuf_addf(&out, "%s/%s: ", item->ns, item->name);
        quote_line(&out, *item->plan.target.images ? item->plan.target.images : "its target");
        strbuf_addf(&out, ": %s\n", or_no_memory(item->plan.effect));
    }
    fputs(strbuf_str(&out), stderr);
    strbuf_release(&out);
}
