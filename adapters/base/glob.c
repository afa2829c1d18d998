#include "adapters/base/glob.h"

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

bool glob_matches(const char *pattern, const char *path)
{
    const char *base;

    while (strncmp(path, "./", 2) == 0)
        path += 2;
    while (strncmp(pattern, "./", 2) == 0)
        pattern += 2;
    if (glob_match(pattern, path))
        return true;
    base = strrchr(path, '/');
    return base && strchr(pattern, '/') == NULL && glob_match(pattern, base + 1);
}
