#include "adapters/metrics/providers/printable.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/secrets.h"
#include "adapters/metrics/providers/provider_int.h"

#define REFUSAL_BYTES_MAX 65536 /* no more of one is ever shown */

/* Hide the provider's credentials in `text`: the same values that the operator treats as secret. */
static void hide(const struct metric_provider *p, struct strbuf *text)
{
    const struct metric_provider_spec *spec = &p->spec;
    struct secrets *secrets = secrets_new();

    secrets_add_url(secrets, spec->address);
    secrets_add(secrets, p->key);
    secrets_add(secrets, p->key2);
    for (size_t i = 0; i < spec->secret_count; i++)
        if (!metric_secret_is_public(spec->type, spec->secret[i].key))
            secrets_add_named(secrets, spec->secret[i].key, spec->secret[i].value);
    for (size_t i = 0; i < spec->header_count; i++)
        secrets_add_suspect(secrets, spec->headers[i].name, spec->headers[i].value);
    secrets_hide(secrets, text);
    secrets_free(secrets);
}

const char *metric_printable(const struct metric_provider *p, const char *text, struct arena *arena)
{
    struct strbuf hidden = STRBUF_INIT, line = STRBUF_INIT;

    if (text == NULL)
        return NULL;
    strbuf_adds(&hidden, text);
    hide(p, &hidden);
    quote_line(&line, strbuf_str(&hidden));
    while (line.len > 0 && line.data[line.len - 1] == ' ')
        line.data[--line.len] = '\0';
    text = provider_text(arena, "%s", strbuf_str(&line));
    strbuf_release(&hidden);
    strbuf_release(&line);
    return text;
}

void metric_hide_in_refusal(const struct metric_provider *p, struct http_response *response)
{
    struct strbuf body = STRBUF_INIT;

    if (response->body_len == 0 ||
        (response->status / 100 == 2 &&
         (response->body_len > REFUSAL_BYTES_MAX || strstr(response->body, "\"success\""))))
        return;
    strbuf_add(&body, response->body,
               response->body_len < REFUSAL_BYTES_MAX ? response->body_len : REFUSAL_BYTES_MAX);
    hide(p, &body);
    free(response->body);
    response->body_len = body.len;
    response->body = or_abort(strbuf_detach(&body));
}
