/* tests/support/serving_files.h — the application of serving_world.h, as files for `check`. */
#ifndef COALMINE_TESTS_SERVING_FILES_H
#define COALMINE_TESTS_SERVING_FILES_H

#include "tests/support/serving_world.h"
#include "tools/check/check.h"

struct serving_findings {
    size_t warnings;   /* with the wanted text, and a line */
    size_t in_objects; /* those of them that stand in `objects` */
};

/* Run `check` on the cluster's Canary, Deployment, Service and Namespace, and on `objects`. */
static inline struct serving_findings check_serving(const char *objects, const char *said)
{
    const cJSON *const own[] = {
        get(&RESOURCE_CANARY, "podinfo"), get(&RESOURCE_DEPLOYMENT, "podinfo"),
        get(&RESOURCE_SERVICE, "podinfo"), simkube_get(w.k, "", "namespaces", "", "test")};
    struct check *c = check_new(nullptr);
    struct strbuf file = STRBUF_INIT;
    struct serving_findings found = {};

    for (size_t i = 0; i < sizeof own / sizeof *own; i++)
        strbuf_addf(&file, "---\n%s\n", shown(own[i]));
    ck_assert_int_eq(check_add(c, "app.yaml", strbuf_str(&file), file.len), 0);
    ck_assert_int_eq(check_add(c, "objects.yaml", objects, strlen(objects)), 0);
    check_finish(c);
    for (size_t i = 0; i < check_findings(c)->count; i++) {
        const struct finding *f = &check_findings(c)->items[i];

        if (f->severity != SEVERITY_WARNING || f->line == 0 || strstr(f->what, said) == nullptr)
            continue;
        found.warnings++;
        found.in_objects += strcmp(f->file, "objects.yaml") == 0;
    }
    check_free(c);
    strbuf_release(&file);
    return found;
}

#endif
