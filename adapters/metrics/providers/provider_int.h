/* adapters/metrics/providers/provider_int.h — what one metric provider has to know, and what they share. */
#ifndef COALMINE_METRICS_PROVIDER_INT_H
#define COALMINE_METRICS_PROVIDER_INT_H

#include "adapters/metrics/providers/evidence.h"
#include "adapters/metrics/providers/provider.h"
#include "adapters/metrics/providers/types.h"
#include "adapters/base/url.h"

/* What a provider reads from its Secret. */
struct provider_key {
    const char *name;
    bool is_public; /* an account or a user name: no secret, and shown in texts */
};

/*
 * A provider is a constant `provider_NAME` of this type, and a line in types.h. `build`, `request`
 * and `read` must be there; what else is NULL has the meaning said beside it.
 */
struct provider_ops {
    const struct provider_key *keys; /* ends with a NULL name; NULL: reads no Secret */
    /* Check the spec and the secret. NULL = good, else what is wrong. */
    const char *(*build)(struct metric_provider *p, struct arena *arena);
    int (*request)(const struct metric_provider *p, const char *query, int64_t now_ms,
                   struct arena *arena, struct http_request *ret_request, const char **reterr);
    /* Add what the answer holds to `e` (evidence.h), which may have the pages before it. */
    void (*read)(const struct metric_provider *p, const struct http_response *r,
                 struct evidence *e);
    enum flagger_point flagger; /* what Flagger takes of it */
    bool nan_is_none;           /* for Flagger, too */
    /* Why the answer is none of the source's at all, such as an error told with a 200. NULL = it is
     * one. Nobody asks in profile flagger-1.44, which takes all of them for no value. */
    const char *(*misread)(const struct http_response *r, struct arena *arena);
    /* Where the answer goes on: what to ask the next page by, in p->page. `e` has all pages so
     * far. NULL: there are no pages. */
    const char *(*next_page)(const struct metric_provider *p, const struct http_response *r,
                             const struct evidence *e);
    /* For clouds that give credentials for a time: `p` with those that are valid now. NULL, or why
     * there are none. */
    const char *(*authorize)(const struct metric_provider *p, const struct http_client *http,
                             const struct clock *clock, struct arena *arena,
                             struct metric_provider *ret_known);
    /* A cheap request that shows whether the server is there. NULL: nobody asks. */
    int (*online_request)(const struct metric_provider *p, int64_t now_ms, struct arena *arena,
                          struct http_request *ret_request, const char **reterr);
    /* NULL = online, else why not. Without it, any answer but 200 is an error. */
    const char *(*online_answer)(const struct metric_provider *p, const struct http_response *r,
                                 struct arena *arena);
    /* The same for probes that are no single request. */
    const char *(*online)(const struct metric_provider *p, const struct http_client *http,
                          const struct clock *clock, struct arena *arena);
    /* for queries of several requests; NULL for the others */
    void (*query)(const struct metric_provider *p, const struct http_client *http,
                  const struct clock *clock, const char *query, struct arena *arena,
                  struct metric_answer *ret_answer);
    /* for range queries; NULL: the provider has none */
    /* The names of all metrics; NULL where range_request is. */
    int (*names_request)(const struct metric_provider *p, struct arena *arena,
                         struct http_request *ret_request);
    int (*range_request)(const struct metric_provider *p, const char *query,
                         const struct metric_range *range, struct arena *arena,
                         struct http_request *ret_request);
    void (*range_answer)(const struct metric_provider *p, const struct http_response *r,
                         struct arena *arena, struct metric_values *ret_values);
    /* Put before the text of a probe that got no answer; NULL: nothing. */
    const char *online_error;
    const char *query_error; /* put before that of `authorize` */
};

enum cloud { CLOUD_NONE, CLOUD_GOOGLE, CLOUD_AMAZON, CLOUD_AZURE };

struct metric_provider {
    const struct provider_ops *ops;
    struct metric_provider_spec spec;
    const char *type;     /* the name that the template has */
    struct url url;       /* the address, of providers that check it */
    const char *endpoint; /* address and path, of the others */
    enum cloud cloud;     /* whose login a Prometheus needs (cloud_store.h) */
    /* From the Secret, as build() finds them. */
    const char *account;    /* the account, or the user */
    const char *key;        /* the key, the password or the token */
    const char *key2;       /* a second token */
    const char *token_name; /* the name under which tokens.h keeps them, or NULL */
    const char *page;       /* the page of the answer to ask for; NULL = the first */
    const char *query;      /* the one that is being asked; NULL before */
    int64_t window_ns;      /* the metric's interval, of sources that are asked for it */
    int64_t interval_ms;    /* the same, for all of them; a minute where it is no duration */
    struct settling settling;
    struct http_tls tls;
};

#define PROVIDER_DECLARED(name, needed, used) extern const struct provider_ops provider_##name;
METRIC_TYPES(PROVIDER_DECLARED)
#undef PROVIDER_DECLARED
/* All of them; ends with a NULL type. */
extern const struct provider_entry {
    const char *type;
    const struct provider_ops *ops;
} metric_providers[];

/*
 * `text` without the credentials that `p` sends, which servers quote: a refused signature comes
 * back with the session's token in it. May be NULL.
 */
const char *provider_hide(const struct metric_provider *p, const char *text, struct arena *arena);
/* Send a request. NULL when the server answered, else the text of the failure. */
const char *provider_perform(const struct http_client *http, struct http_request *req,
                             struct arena *arena, struct http_response *ret_response);
/*
 * Send one query, and leave its response to the caller, who releases it in any case. Returns NULL,
 * or why there is no response.
 */
const char *provider_query_response(const struct metric_provider *p, const struct http_client *http,
                                    const struct clock *clock, const char *query,
                                    struct arena *arena, struct http_response *ret_response);
/* Ask with `request`, page by page, and choose from all that `read` finds. */
void provider_ask(const struct metric_provider *p, const struct http_client *http,
                  const struct clock *clock, const char *query, struct arena *arena,
                  struct metric_answer *ret_answer);
/* NULL, or why a query may not use objects of this namespace with the operator's rights. */
const char *provider_check_namespace(const struct metric_provider *p, const char *ns,
                                     struct arena *arena);
/* The value of a secret's key, or NULL. */
const char *provider_secret(const struct metric_provider *p, const char *key);
/* A variable of the environment; NULL when it is unset or empty. */
const char *provider_variable(const struct metric_provider *p, const char *name);
/* Does this variable hold an address with the scheme, host and port of `u`? */
bool provider_environment_names(const struct metric_provider *p, const char *variable,
                                const struct url *u, struct arena *arena);
/* Does the spec bring a header of this name? */
bool provider_has_header(const struct metric_provider_spec *spec, const char *name);
/* Parse spec.interval into window_ns. NULL or the error. */
const char *provider_read_interval(struct metric_provider *p, struct arena *arena);
/* Parse the address into url. NULL or "TYPE address ADDRESS is not a valid URL". */
const char *provider_read_address(struct metric_provider *p, struct arena *arena);
/* Name and password, both wanted when there is a secretRef. NULL or the error. */
extern const struct provider_key provider_login_keys[];
const char *provider_read_login(struct metric_provider *p, struct arena *arena);

/* Start a GET with the provider's time limit and TLS. */
void provider_get(const struct metric_provider *p, const char *url,
                  struct http_request *ret_request);
/* Start a GET of the process's own cloud credentials. Only its environment may name the `url`. */
void provider_get_own_identity(const char *url, struct http_request *ret_request);
void provider_add_header(struct http_request *req, struct arena *arena, const char *name,
                         const char *value);
/* "Basic dTpw" for a name and password. */
const char *provider_basic_auth(struct arena *arena, const char *user, const char *password);
/* `endpoint` with the pairs of `q` added to its query. Returns 0 or -EINVAL with *reterr
 * (prefixed). */
int provider_url(struct arena *arena, const char *endpoint, struct url_query *more,
                 const char *prefix, const char **ret_url, const char **reterr);

/* Start a GET of `url` with the pairs of `q`. 0, or -EINVAL with *reterr. */
int provider_get_query(const struct metric_provider *p, const char *url, struct url_query *q,
                       struct arena *arena, struct http_request *ret_request, const char **reterr);
struct answer_json;
struct go_type;
/* The body as JSON of this type (answer_json.h); NULL with *reterr when it is none. */
const struct answer_json *provider_read_json(const struct http_response *r,
                                             const struct go_type *type, struct arena *arena,
                                             const char **reterr);

/* The same in two steps: the body as any JSON, or NULL with e->error; and whether that is of the
 * type, else false with e->error. */
const struct answer_json *provider_parse(const struct http_response *r, struct evidence *e);
bool provider_fits(const struct answer_json *json, const struct go_type *type,
                   const struct http_response *r, struct evidence *e);

/* Why an answer of another status than 200 is none, for those where Flagger wraps an error that is
 * nil, and shows that. */
const char *provider_refusal(const struct metric_provider *p, const struct http_response *r,
                             struct arena *arena);

void answer_value(struct metric_answer *a, double value);
void answer_error(struct metric_answer *a, const char *text);
/* What has been gathered, as the provider's evidence_rule has it. */
void provider_choose(const struct metric_provider *p, const struct evidence *e,
                     struct metric_answer *ret_answer);
/* Read one answer into `e`, or say why it is none. */
void provider_read(const struct metric_provider *p, const struct http_response *r,
                   struct evidence *e);
/* printf into the arena; never NULL. */
const char *provider_text(struct arena *arena, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#define NO_VALUES "no values found"
/* Put before what the source says of the missing part. */
#define PARTIAL_ANSWER "only a part of the data was read, which decides nothing: "
#define MULTIPLE_VALUES "query returned multiple values"

/* For `misread`: what is wrong with an answer that is not of the source's form ... */
const char *provider_stranger(const struct http_response *r, struct arena *arena);
/* ... which for JSON is an object with `member` (NULL: with any), and without an error. */
const char *provider_lacks(const struct http_response *r, struct arena *arena, const char *member);
/* The availability of servers that answer 200 to a probe: NULL, or the error text in the arena. */
const char *provider_online_answer(const struct metric_provider *p, const struct http_response *r,
                                   struct arena *arena);

#endif
