#include "tools/init/runtimes.h"

#include <string.h>

#define JVM "a JVM"
#define DOTNET ".NET"

struct sign {
    const char *prefix, *runtime;
};

static const char *runtime_by(const struct sign *signs, const char *name)
{
    for (; name && signs->prefix; signs++)
        if (strncmp(name, signs->prefix, strlen(signs->prefix)) == 0)
            return signs->runtime;
    return NULL;
}

const char *runtime_of_series(const char *name)
{
    static const struct sign signs[] = {{"jvm_", JVM},
                                        {"jvm.", JVM},
                                        {"process_runtime_jvm_", JVM},
                                        {"dotnet_", DOTNET},
                                        {"dotnet.", DOTNET},
                                        {"process_runtime_dotnet_", DOTNET},
                                        {"system_runtime_", DOTNET},
                                        {"kestrel_", DOTNET},
                                        {NULL, NULL}};

    return runtime_by(signs, name);
}

const char *runtime_of_app(const struct app *app)
{
    static const struct sign signs[] = {{"JAVA_", JVM},          {"JDK_JAVA_", JVM},
                                        {"SPRING_", JVM},        {"DOTNET_", DOTNET},
                                        {"ASPNETCORE_", DOTNET}, {NULL, NULL}};
    const struct node *containers =
        node_at(app->deployment->spec, "template", "spec", "containers", NULL);
    const char *runtime = app->judging.runtime;
    const struct node *container, *variable;

    for (size_t i = 0; !runtime && (container = node_item(containers, i)) != NULL; i++)
        for (size_t k = 0; !runtime && (variable = node_item(node_get(container, "env"), k)); k++)
            runtime = runtime_by(signs, node_text(node_get(variable, "name")));
    return runtime;
}
