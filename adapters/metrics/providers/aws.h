/*
 * adapters/metrics/providers/aws.h — Amazon's credentials, requests and XML.
 *
 * Credentials are looked for where Amazon's own programs look, in this order: the template's
 * Secret, the environment, a web identity (IRSA), the shared files, and the agent of EKS Pod
 * Identity. What is given for a time is kept that long. Each address that is asked can be set in
 * the environment. The metadata service of an EC2 machine is never asked.
 */
#ifndef COALMINE_METRICS_AWS_H
#define COALMINE_METRICS_AWS_H

#include "adapters/metrics/providers/provider_int.h"

struct aws_credentials {
    const char *id, *secret, *token; /* token: NULL = none */
    const char *name; /* under which they are kept, see tokens.h; NULL = they are not */
};

/* `p` with the id in `account`, the secret in `key` and the token in `key2`. NULL, or why not. */
const char *aws_authorize(const struct metric_provider *p, const struct http_client *http,
                          const struct clock *clock, struct arena *arena,
                          struct metric_provider *ret_signing);
/* A form to be sent. */
void aws_post(const struct metric_provider *p, const char *endpoint, struct url_query *form,
              struct arena *arena, struct http_request *ret_request);
/* The client is to sign it: libcurl has Amazon's signature. */
void aws_sign(struct http_request *req, const struct aws_credentials *c, const char *region,
              const char *service, struct arena *arena);
/* "amazonaws.com", or the domain of another of Amazon's clouds. */
const char *aws_domain(const char *region);
/* "https://monitoring.eu-west-1.amazonaws.com/" */
const char *aws_endpoint(const char *service, const char *region, struct arena *arena);
/* What the first element `name` that stands directly in `xml` holds; NULL: there is none. */
const char *aws_xml_child(struct arena *arena, const char *xml, const char *name);
/* "CODE: message" of an answer that is an error. */
const char *aws_error_text(const struct http_response *r, struct arena *arena);

#endif
