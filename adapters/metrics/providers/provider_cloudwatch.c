/*
 * adapters/metrics/providers/provider_cloudwatch.c — Amazon CloudWatch: the values of the only result that a
 * list of MetricDataQueries returns for ten intervals.
 */
#include <errno.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/time.h"
#include "adapters/metrics/providers/answer_json.h"
#include "adapters/metrics/providers/aws.h"
#include "engine/least.h"
#include "engine/num.h"

#define SERVICE "monitoring"
#define PERIOD_MAX_MS ((int64_t)455 * 24 * 3600 * 1000) /* CloudWatch keeps nothing older */

/* The members of a MetricDataQuery, as they are spelt in a request. */
struct param {
    const char *name;
    bool many;
    const struct param *members; /* NULL: a text, number or truth */
};
static const struct param dimension[] = {{"Name", false, NULL}, {"Value", false, NULL}, {0}};
static const struct param metric[] = {
    {"Namespace", false, NULL}, {"MetricName", false, NULL}, {"Dimensions", true, dimension}, {0}};
static const struct param metric_stat[] = {{"Metric", false, metric},
                                           {"Period", false, NULL},
                                           {"Stat", false, NULL},
                                           {"Unit", false, NULL},
                                           {0}};
static const struct param data_query[] = {{"Id", false, NULL},
                                          {"Expression", false, NULL},
                                          {"Label", false, NULL},
                                          {"Period", false, NULL},
                                          {"ReturnData", false, NULL},
                                          {"AccountId", false, NULL},
                                          {"MetricStat", false, metric_stat},
                                          {0}};

/*
 * Is the endpoint CloudWatch's own, or one that the environment names? Other names under Amazon's
 * domain belong to its customers, and so do those in a "region" such as s3.
 */
static bool is_trusted(const struct metric_provider *p, struct arena *arena)
{
    const char *region = p->spec.region, *why;
    struct url u, own;

    if (url_parse(arena, p->endpoint, &u, &why) != 0)
        return false;
    if (provider_environment_names(p, "AWS_ENDPOINT_URL_CLOUDWATCH", &u, arena) ||
        provider_environment_names(p, "AWS_ENDPOINT_URL", &u, arena))
        return true;
    if (strcmp(u.scheme, "https") != 0 || strncmp(region, "s3", 2) == 0 || !strchr(region, '-') ||
        url_parse(arena, aws_endpoint(SERVICE, region, arena), &own, &why) != 0)
        return false;
    return strcmp(u.host, own.host) == 0 ||
           strcmp(u.host, provider_text(arena, SERVICE "-fips%s", strchr(own.host, '.'))) == 0 ||
           strcmp(u.host, provider_text(arena, SERVICE ".%s.api.aws", region)) == 0 ||
           ends_with(u.host, provider_text(arena, "." SERVICE ".%s.vpce.amazonaws.com", region));
}

static const char *build(struct metric_provider *p, struct arena *arena)
{
    const char *address = p->spec.address;

    if (!p->spec.region || !*p->spec.region)
        return "region not specified";
    /* it becomes a part of the host that gets the operator's identity */
    if (p->spec.region[strspn(p->spec.region, "abcdefghijklmnopqrstuvwxyz0123456789-")])
        return provider_text(arena, "%s is not an AWS region", p->spec.region);
    p->endpoint = *address ? address : aws_endpoint(SERVICE, p->spec.region, arena);
    if (p->spec.guards_identity && !is_trusted(p, arena) &&
        !(provider_secret(p, "AWS_ACCESS_KEY_ID") && provider_secret(p, "AWS_SECRET_ACCESS_KEY")))
        return "the operator's own credentials go only to CloudWatch in the template's region; "
               "for another address, give the template a secretRef with AWS_ACCESS_KEY_ID and "
               "AWS_SECRET_ACCESS_KEY";
    return provider_read_interval(p, arena);
}

/* One member, or each of a list; objects add what they hold, three levels down at most. */
static void add_params(struct url_query *q, const struct answer_json *value, const char *name,
                       const struct param *members, struct arena *arena)
{
    if (!members) {
        if (value->kind == JSON_BOOL)
            url_query_add(arena, q, name, value->truth ? "true" : "false");
        else if (value->kind == JSON_STRING || value->kind == JSON_NUMBER)
            url_query_add(arena, q, name, value->text);
        return;
    }
    for (; members->name; members++) {
        const struct answer_json *member = answer_json_get(value, members->name), *e;
        const char *full = provider_text(arena, "%s.%s", name, members->name);
        size_t n = 0;

        if (member && !members->many)
            add_params(q, member, full, members->members, arena);
        for (e = member && members->many ? member->first : NULL; e; e = e->next)
            add_params(q, e, provider_text(arena, "%s.member.%zu", full, ++n), members->members,
                       arena);
    }
}

/* The longest period that the query names, in ms; 0 = it names none. */
int64_t cloudwatch_period_ms(const char *query, struct arena *arena)
{
    const char *why;
    const struct answer_json *list = answer_json_parse(arena, query, strlen(query), &why);
    int64_t longest = 0;

    for (const struct answer_json *q = list ? list->first : NULL; q; q = q->next) {
        const struct answer_json *stat = answer_json_get(q, "MetricStat");
        int64_t own = answer_json_ms(answer_json_get(q, "Period"), 1000),
                inner = answer_json_ms(answer_json_get(stat, "Period"), 1000);

        own = own > inner ? own : inner;
        longest = own > longest ? own : longest;
    }
    return least(longest, PERIOD_MAX_MS);
}

static int request(const struct metric_provider *p, const char *query, int64_t now_ms,
                   struct arena *arena, struct http_request *ret_request, const char **reterr)
{
    const struct aws_credentials c = {p->account, p->key, p->key2, NULL};
    int64_t window = 10 * (p->window_ns / NS_PER_MS);
    char start[KUBE_TIME_MAX], end[KUBE_TIME_MAX];
    const struct answer_json *json;
    struct url_query q = {0};
    size_t n = 0;

    json = answer_json_parse(arena, query, strlen(query), reterr);
    if (json && json->kind != JSON_ARRAY)
        *reterr = "a list of MetricDataQuery objects is expected";
    if (!json || json->kind != JSON_ARRAY) {
        *reterr = provider_text(arena, "error unmarshaling query: %s", *reterr);
        return -EINVAL;
    }
    if (!p->spec.any_window)
        window =
            most(window, settling_reach_ms(p->interval_ms, cloudwatch_period_ms(query, arena)));
    kube_time_format(start, now_ms - window);
    kube_time_format(end, now_ms);
    url_query_add(arena, &q, "Action", "GetMetricData");
    url_query_add(arena, &q, "Version", "2010-08-01");
    url_query_add(arena, &q, "StartTime", start);
    url_query_add(arena, &q, "EndTime", end);
    url_query_add(arena, &q, "MaxDatapoints", p->spec.any_window ? "20" : "500");
    for (const struct answer_json *e = json->first; e; e = e->next)
        add_params(&q, e, provider_text(arena, "MetricDataQueries.member.%zu", ++n), data_query,
                   arena);
    if (p->page)
        url_query_add(arena, &q, "NextToken", p->page);
    aws_post(p, p->endpoint, &q, arena, ret_request);
    if (c.id && c.secret)
        aws_sign(ret_request, &c, p->spec.region, SERVICE, arena);
    return 0;
}

static const char *result_of(const struct http_response *r, struct arena *arena)
{
    const char *response = aws_xml_child(arena, r->body, "GetMetricDataResponse");

    return aws_xml_child(arena, response, "GetMetricDataResult");
}

static const char *behind_member(const char *list)
{
    const char *end = strstr(list, "</member>");

    return end ? end + strlen("</member>") : "";
}

/* Timestamps and Values are two lists of equal length, the newest first. */
static void read_result(const char *result, int64_t period_ms, struct evidence *e)
{
    const char *times = aws_xml_child(e->arena, result, "Timestamps"),
               *values = aws_xml_child(e->arena, result, "Values"), *time, *value;
    double number;

    times = times ? times : "";
    while (values && (value = aws_xml_child(e->arena, values, "member")) != NULL) {
        int64_t from_ms = e->now_ms - period_ms;

        time = aws_xml_child(e->arena, times, "member");
        if (time)
            (void)kube_time_parse(time, &from_ms);
        else
            e->settles = false; /* a value without a time would never be old enough */
        if (!num_parse(value, strlen(value), &number)) {
            e->error =
                provider_text(e->arena, "invalid response: the value %s is not a number", value);
            return;
        }
        evidence_add(e, from_ms, from_ms + period_ms, number);
        values = behind_member(values);
        times = behind_member(times);
    }
    if (period_ms == 0)
        evidence_stretch(e);
}

/* What Amazon says of a result that is not whole; a further page completes it. */
static void check_status(const char *result, bool is_last, struct evidence *e)
{
    const char *status = aws_xml_child(e->arena, result, "StatusCode");

    if (!status || strcmp(status, "Complete") == 0)
        return;
    if (strcmp(status, "PartialData") != 0)
        e->partial = provider_text(
            e->arena, "error requesting cloudwatch: the result's status is %s", status);
    else if (is_last)
        e->partial = PARTIAL_ANSWER "the result's status is PartialData";
}

/* GROUP BY and SEARCH give many results with one Id, and a Label for each. */
static const char *name_of(const char *result, struct arena *arena)
{
    const char *id = aws_xml_child(arena, result, "Id"),
               *label = aws_xml_child(arena, result, "Label");

    return id && label && strcmp(id, label) != 0 ? provider_text(arena, "%s %s", id, label) : id;
}

/* Messages stand in the whole answer and in each result. These codes say that data is missing. */
static void check_messages(const char *body, struct evidence *e)
{
    static const char *const codes[] = {"MaxMetricsExceeded", "MaxQueryTimeRangeExceeded",
                                        "MaxQueryResultsExceeded", "MaxMatchingResultsExceeded"};

    for (size_t i = 0; i < sizeof codes / sizeof *codes; i++) {
        if (strstr(body, provider_text(e->arena, "<Code>%s</Code>", codes[i])))
            e->partial = provider_text(
                e->arena, PARTIAL_ANSWER "CloudWatch says %s; narrow the query", codes[i]);
    }
}

static void read(const struct metric_provider *p, const struct http_response *r, struct evidence *e)
{
    const char *results, *result, *first = NULL, *next;
    int64_t period_ms = cloudwatch_period_ms(p->query ? p->query : "", e->arena);

    if (r->status != 200) {
        e->error =
            provider_text(e->arena, "error requesting cloudwatch: %s", aws_error_text(r, e->arena));
        return;
    }
    e->settles = true;
    e->period_ms = period_ms;
    results = aws_xml_child(e->arena, result_of(r, e->arena), "MetricDataResults");
    next = aws_xml_child(e->arena, result_of(r, e->arena), "NextToken");
    while (results && (result = aws_xml_child(e->arena, results, "member")) != NULL) {
        const char *name =
            p->spec.any_part ? aws_xml_child(e->arena, result, "Id") : name_of(result, e->arena);

        first = first ? first : result;
        evidence_resume(e, name ? name : provider_text(e->arena, "result %zu", strlen(results)));
        read_result(result, period_ms, e);
        check_status(result, !next || !*next, e);
        results = strstr(results, result) + strlen(result);
        results = behind_member(results);
    }
    if (!p->spec.any_part)
        check_messages(r->body, e);
    e->none = provider_text(e->arena, "invalid response: %s: " NO_VALUES,
                            first ? first : "without results");
}

static const char *next_page(const struct metric_provider *p, const struct http_response *r,
                             const struct evidence *e)
{
    const char *next = aws_xml_child(e->arena, result_of(r, e->arena), "NextToken");

    return next && *next && !(p->spec.any_window && evidence_has_value(e)) ? next : NULL;
}

/* `p` with the credentials that are valid now. NULL, or why there are none. */
/* A server that knows us refuses an empty list with 400, and others with 403. */
static const char *online(const struct metric_provider *p, const struct http_client *http,
                          const struct clock *clock, struct arena *arena)
{
    struct metric_provider signing;
    struct http_response r = {0};
    struct http_request req;
    const char *why = aws_authorize(p, http, clock, arena, &signing);

    if (!why && request(&signing, "[]", clock->wall_ms(clock->self), arena, &req, &why) == 0)
        why = provider_perform(http, &req, arena, &r);
    if (why)
        why = provider_text(arena, "unexpected error: %s", why);
    else if (r.status != 200 && r.status != 400)
        why = provider_text(arena, "unexpected status code: %s", aws_error_text(&r, arena));
    http_response_release(&r);
    return provider_hide(&signing, why, arena);
}

static const char *misread(const struct http_response *r, struct arena *arena)
{
    return result_of(r, arena) ? NULL : provider_stranger(r, arena);
}

static const struct provider_key keys[] = {{"AWS_ACCESS_KEY_ID", true},
                                           {"AWS_SECRET_ACCESS_KEY", false},
                                           {"AWS_SESSION_TOKEN", false},
                                           {NULL, false}};

const struct provider_ops provider_cloudwatch = {
    .keys = keys,
    .build = build,
    .request = request,
    .read = read,
    .misread = misread,
    .next_page = next_page,
    .authorize = aws_authorize,
    .query_error = "error requesting cloudwatch: ",
    .online = online,
};
