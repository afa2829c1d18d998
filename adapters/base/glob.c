#include "adapters/base/glob.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

static bool glob_match(const char *p, const char *s)
{
    for (; *p; p++, s++) {
        if (*p == '*') {
            bool deep = p[1] == '*';

            p += deep ? 2 : 1;
            if (deep && *p == '/' && glob_match(p + 1, s))
                return true;
            for (;; s++) {
                if (glob_match(p, s))
                    return true;
                if (*s == 0 || (*s == '/' && !deep))
                    return false;
            }
        }
        if (*s == 0 || (*p == '?' ? *s == '/' : *p != *s))
            return false;
    }
    return *s == 0;
}

static const char *without_dots(const char *path)
{
    while (strncmp(path, "./", 2) == 0)
        path += 2;
    return path;
}

bool glob_matches(const char *pattern, const char *path)
{
    const char *base;

    path = without_dots(path);
    pattern = without_dots(pattern);
    if (glob_match(pattern, path))
        return true;
    base = strrchr(path, '/');
    return base && strchr(pattern, '/') == NULL && glob_match(pattern, base + 1);
}

/* Return the length of the names before a path's first wildcard, without a last slash. */
static size_t fixed_length(const char *path)
{
    size_t len = strcspn(path, "*?");

    while (len > 0 && path[len] != '\0' && path[len] != '/')
        len--;
    while (len > 0 && path[len - 1] == '/')
        len--;
    return strcmp(path, ".") == 0 ? 0 : len;
}

bool glob_matches_alias(const char *pattern, const char *path, const struct path_alias *alias)
{
    const char *from = without_dots(alias ? alias->path : ""), *rest = without_dots(path);
    const size_t len = fixed_length(from);
    char moved[PATH_MAX];
    int as_len;

    if (!alias || strncmp(rest, from, len) != 0 || (len > 0 && rest[len] && rest[len] != '/'))
        return glob_matches(pattern, path);
    rest += len + strspn(rest + len, "/");
    as_len = (int)fixed_length(alias->as);
    (void)snprintf(moved, sizeof moved, "%.*s%s%s", as_len, alias->as,
                   as_len > 0 && *rest ? "/" : "", rest);
    return glob_matches(pattern, moved);
}
