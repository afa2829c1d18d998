#include "adapters/metrics/providers/aws_profile.h"

#include <stddef.h>
#include <string.h>

struct part {
    const char *at;
    size_t len;
};

static struct part trim(const char *from, const char *to)
{
    while (from < to && strchr(" \t\r", *from))
        from++;
    while (to > from && strchr(" \t\r", to[-1]))
        to--;
    return (struct part){from, (size_t)(to - from)};
}

static bool is(struct part p, const char *text)
{
    return p.len == strlen(text) && memcmp(p.at, text, p.len) == 0;
}

/*
 * Does this line open the section of profile `name`? The config file has "[default]" and
 * "[profile NAME]", and the credentials file has "[NAME]".
 */
static bool opens(struct part line, const char *name, bool is_config)
{
    static const char word[] = "profile";
    const char *end = memchr(line.at, ']', line.len);
    struct part title = trim(line.at + 1, end ? end : line.at + line.len);
    bool prefixed = title.len > sizeof word && memcmp(title.at, word, sizeof word - 1) == 0 &&
                    strchr(" \t", title.at[sizeof word - 1]);

    if (is_config && prefixed)
        title = trim(title.at + sizeof word, title.at + title.len);
    else if (is_config && strcmp(name, "default") != 0)
        return false;
    return is(title, name);
}

static void take(struct arena *arena, struct part key, struct part value,
                 struct aws_profile *profile)
{
    static const struct {
        const char *name;
        size_t at;
    } settings[] = {
        {"aws_access_key_id", offsetof(struct aws_profile, id)},
        {"aws_secret_access_key", offsetof(struct aws_profile, secret)},
        {"aws_session_token", offsetof(struct aws_profile, token)},
        {"role_arn", offsetof(struct aws_profile, role)},
        {"role_session_name", offsetof(struct aws_profile, session)},
        {"source_profile", offsetof(struct aws_profile, source)},
        {"web_identity_token_file", offsetof(struct aws_profile, identity_file)},
    };
    static const char *const others[] = {"credential_process", "credential_source", "sso_session",
                                         "sso_start_url"};

    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++) {
        const char **field = (const char **)(void *)((char *)profile + settings[i].at);

        if (is(key, settings[i].name) && !*field && value.len > 0)
            *field = arena_strndup(arena, value.at, value.len);
    }
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        if (is(key, others[i]) && !profile->unsupported)
            profile->unsupported = others[i];
    }
}

/*
 * Parse the INI text. Indented lines are skipped, because they belong to the setting above them,
 * and none of our settings has such lines.
 */
bool aws_profile_read(struct arena *arena, const char *text, const char *name, bool is_config,
                      struct aws_profile *profile)
{
    bool here = false, found = false;

    for (const char *next; *text; text = next) {
        const char *end = text + strcspn(text, "\n"), *equals;
        struct part line = trim(text, end);

        next = *end ? end + 1 : end;
        if (line.len == 0 || strchr("#; \t", *text))
            continue;
        if (*line.at == '[') {
            here = opens(line, name, is_config);
            found = found || here;
            continue;
        }
        equals = memchr(line.at, '=', line.len);
        if (here && equals)
            take(arena, trim(line.at, equals), trim(equals + 1, line.at + line.len), profile);
    }
    return found;
}
