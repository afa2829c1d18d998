#include "adapters/base/denial.h"

#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/event_text.h"
#include "adapters/base/strbuf.h"
#include "adapters/base/words.h"

static const char *const denials[] = {
    DENIED_LOOPBACK,    DENIED_CREDENTIALS, DENIED_QUERY,         DENIED_TOKEN,
    DENIED_NAMESPACE,   DENIED_NOT_LOCAL,   DENIED_KEY_FILE,      DENIED_SIGNATURE,
    DENIED_KEY_UNNAMED, DENIED_KEY_MISSING, DENIED_KEY_FORBIDDEN, DENIED_KEY_UNREAD};

/* Return where `text` goes on after the words of `format` up to its first placeholder, or NULL. */
static const char *after_opening(const char *text, const char *format)
{
    const size_t len = strcspn(format, "%");

    for (; *text != '\0'; text++) {
        if (strncmp(text, format, len) == 0)
            return text + len;
    }
    return nullptr;
}

/*
 * Append a denial's sentence. Only a port is taken from `given`, the text at its first placeholder.
 * A namespace comes from the subject "KIND NAME.NAMESPACE: ", and all else is withheld.
 */
static void add_denial(struct strbuf *out, const char *format, const char *given,
                       const char *subject, size_t subject_len)
{
    constexpr size_t port_digits_max = 5;
    const size_t digits = strspn(given, "0123456789");
    const bool names_namespace = ends_with(format, SHARING_SETTING);
    size_t ns = subject_len;

    while (ns > 0 && subject[ns - 1] != '.')
        ns--;
    for (const char *at = format; *at != '\0'; at++) {
        if (*at != '%')
            strbuf_addc(out, *at);
        else if (*++at == 'd' && digits > 0 && digits <= port_digits_max)
            strbuf_add(out, given, digits);
        else if (names_namespace && ns > 0)
            strbuf_add(out, subject + ns, subject_len - ns - strlen(": "));
        else
            strbuf_adds(out, WITHHELD);
    }
}

const char *denial_without_quotes(struct arena *arena, const char *error, size_t subject_len)
{
    struct strbuf out = STRBUF_INIT;
    const char *copy;

    strbuf_add(&out, error, subject_len);
    for (size_t i = 0; i < sizeof denials / sizeof *denials && out.len == subject_len; i++) {
        const char *given = after_opening(error + subject_len, denials[i]);

        if (given)
            add_denial(&out, denials[i], given, error, subject_len);
    }
    strbuf_adds(&out, out.len == subject_len ? WITHHELD : "");
    copy = arena_strdup(arena, strbuf_str(&out));
    strbuf_release(&out);
    return copy ? copy : WITHHELD;
}

size_t denial_subject_len(const char *error)
{
    const char *colon = strstr(error, ": ");
    const bool has_subject = starts_with(error, "webhook ") || starts_with(error, "metric ") ||
                             starts_with(error, "alert provider ");

    return colon && has_subject ? (size_t)(colon - error) + strlen(": ") : 0;
}

bool denial_is_of_webhook(const char *error, const char *name)
{
    static const char kind[] = "webhook ";

    return starts_with(error, kind) && starts_with(error + strlen(kind), name) &&
           denial_subject_len(error) == strlen(kind) + strlen(name) + strlen(": ");
}
