#include "adapters/base/quantity.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/num.h"

bool quantity_parse(const char *text, double *ret_value)
{
    static const struct {
        const char *suffix;
        double factor, divisor;
    } units[] = {{"n", 1, 1e9},     {"u", 1, 1e6},     {"m", 1, 1e3},      {"k", 1e3, 1},
                 {"M", 1e6, 1},     {"G", 1e9, 1},     {"T", 1e12, 1},     {"P", 1e15, 1},
                 {"E", 1e18, 1},    {"Ki", 1024, 1},   {"Mi", 1048576, 1}, {"Gi", 1073741824, 1},
                 {"Ti", 0x1p40, 1}, {"Pi", 0x1p50, 1}, {"Ei", 0x1p60, 1},  {"", 1, 1}};
    size_t digits = strspn(text, "+-.0123456789"), i = 0;

    if (digits == 0)
        return false;
    while (*units[i].suffix && strcmp(text + digits, units[i].suffix) != 0)
        i++;
    if (!num_parse(text, *units[i].suffix ? digits : strlen(text), ret_value))
        return false;
    *ret_value = *ret_value * units[i].factor / units[i].divisor;
    return true;
}

static bool is_named(const cJSON *member, const char *name)
{
    return member->string && strcmp(member->string, name) == 0;
}

static void quantities_to_numbers(cJSON *node)
{
    const bool has_only_quantities =
        is_named(node, "limits") || is_named(node, "requests") || is_named(node, "overhead");

    for (cJSON *member = node->child, *next; member; member = next) {
        double value;

        next = member->next;
        if (is_named(member, "metadata") || is_named(member, "nodeSelector"))
            continue;
        if (!cJSON_IsString(member))
            quantities_to_numbers(member);
        else if ((has_only_quantities || is_named(member, "sizeLimit") ||
                  is_named(member, "divisor")) &&
                 quantity_parse(member->valuestring, &value))
            cJSON_ReplaceItemInObjectCaseSensitive(node, member->string, cJSON_CreateNumber(value));
    }
}

bool quantities_equal(const cJSON *a, const cJSON *b)
{
    cJSON *x, *y;
    bool is_equal = json_equal(a, b);

    if (is_equal || a == NULL || b == NULL)
        return is_equal;
    x = build_copy(a);
    y = build_copy(b);
    quantities_to_numbers(x);
    quantities_to_numbers(y);
    is_equal = json_equal(x, y);
    json_free(x);
    json_free(y);
    return is_equal;
}
