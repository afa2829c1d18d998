/*
 * tests/suites/main.c — all suites in one program, which runs the suite that it is called as.
 * `make check` links this once, instead of linking the whole of Coalmine for each suite.
 */
#include <stdio.h>
#include <string.h>

/* tests/tests.mk lists the suites as SUITE(test_NAME), and renames each main to test_NAME_main. */
#ifndef SUITES
#define SUITES
#endif

#define SUITE(name) int name##_main(void);
SUITES
#undef SUITE

#define SUITE(name) {#name, name##_main},
static const struct {
    const char *name;
    int (*run)(void);
} suites[] = {SUITES{NULL, NULL}};

int main(int argc, char **argv)
{
    const char *path = argc > 0 ? argv[0] : "";
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;

    for (size_t i = 0; suites[i].name; i++)
        if (strcmp(suites[i].name, name) == 0)
            return suites[i].run();
    fprintf(stderr, "no suite '%s'; expected to be called through a link such as tests/test_json\n",
            name);
    return 2;
}
