#include "tools/args/process.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "adapters/base/credential.h"
#include "adapters/http/authorities.h"

#define DESCRIPTORS_MAX 65536u

extern char **environ;

/* Read a proxy's variable, or else the one with the same name in small letters. */
static const char *either(const char *name, const char *small)
{
    static struct arena *kept; /* a value lasts as long as the environment */
    const char *value = getenv(name);

    value = value && *value ? value : getenv(small);
    if (value && kept == nullptr)
        kept = arena_new_small(0);
    return kept ? credential_address(kept, value) : value;
}

/* Read once, as Go programs do. */
static const char *authorities_of_environment(void)
{
    static char *authorities;
    static bool is_read;

    if (!is_read)
        authorities = authorities_read(getenv("SSL_CERT_FILE"), getenv("SSL_CERT_DIR"));
    is_read = true;
    return authorities;
}

struct http_options proxies_of_environment(void)
{
    return (struct http_options){.authorities = authorities_of_environment(),
                                 .http_proxy = either("HTTP_PROXY", "http_proxy"),
                                 .https_proxy = either("HTTPS_PROXY", "https_proxy"),
                                 .no_proxy = either("NO_PROXY", "no_proxy")};
}

void raise_descriptors(void)
{
    struct rlimit files;

    if (getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur >= DESCRIPTORS_MAX)
        return;
    files.rlim_cur = files.rlim_max < DESCRIPTORS_MAX ? files.rlim_max : DESCRIPTORS_MAX;
    (void)setrlimit(RLIMIT_NOFILE, &files); /* else the old one holds */
}

/* Entries of a folder of /proc but the two dots. */
static long count_entries(const char *path)
{
    struct dirent **list;
    int n = scandir(path, &list, NULL, alphasort);

    for (int i = 0; i < n; i++)
        free(list[i]);
    if (n >= 0)
        free(list);
    return n > 2 ? n - 2 : 0;
}

void add_process_metrics(struct strbuf *b)
{
    struct rlimit files = {0};
    struct rusage usage;
    long pages = 0;
    FILE *f = fopen("/proc/self/statm", "r");

    if (f) {
        if (fscanf(f, "%*d %ld", &pages) != 1)
            pages = 0;
        fclose(f);
    }
    getrusage(RUSAGE_SELF, &usage);
    strbuf_addf(b,
                "# HELP process_cpu_seconds_total CPU time used\n"
                "# TYPE process_cpu_seconds_total counter\nprocess_cpu_seconds_total %ld.%06ld\n"
                "# HELP process_resident_memory_bytes Resident memory\n"
                "# TYPE process_resident_memory_bytes gauge\nprocess_resident_memory_bytes %ld\n",
                (long)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
                    (long)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1000000,
                (long)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) % 1000000,
                pages * sysconf(_SC_PAGESIZE));
    getrlimit(RLIMIT_NOFILE, &files);
    strbuf_addf(b,
                "# HELP process_open_fds Open file descriptors\n"
                "# TYPE process_open_fds gauge\nprocess_open_fds %ld\n"
                "# HELP process_max_fds How many there may be\n"
                "# TYPE process_max_fds gauge\nprocess_max_fds %llu\n",
                count_entries("/proc/self/fd"), (unsigned long long)files.rlim_cur);
}

const char *user_of_environment(struct arena *arena)
{
    const char *user = getenv("USER");
    char host[256] = "";

    gethostname(host, sizeof(host) - 1);
    return arena_printf(arena, "%s@%s", user && *user ? user : "somebody", host);
}

struct kube_config_source kube_source(const struct args *args, const struct http_options *proxies)
{
    return (struct kube_config_source){
        .path = args_get(args, "kubeconfig", NULL),
        .path_list = getenv("KUBECONFIG"),
        .home = getenv("HOME"),
        .context = args_get(args, "context", NULL),
        .service_host = getenv("KUBERNETES_SERVICE_HOST"),
        .service_port = getenv("KUBERNETES_SERVICE_PORT"),
        .environment = environ,
        .proxies = proxies,
        .as_kubectl = true,
        .pod_namespace = getenv("POD_NAMESPACE"),
        .has_terminal = isatty(STDIN_FILENO),
    };
}

bool environment_has_cluster(const struct args *args, struct arena *arena)
{
    const struct http_options proxies = proxies_of_environment();
    struct kube_config_source source = kube_source(args, &proxies);
    struct kube_config *config = NULL;
    struct diags diags;
    bool has;

    diags_init(&diags, arena);
    has = args_has(args, "kubeconfig") || args_has(args, "context") ||
          kube_config_load(&source, &diags, &config) == 0;
    diags_release(&diags);
    kube_config_free(config);
    return has;
}

struct kube_config *config_of_environment(const struct args *args, struct arena *arena,
                                          const struct http_options *proxies)
{
    struct kube_config_source source = kube_source(args, proxies);
    struct kube_config *config = NULL;
    struct diags diags;

    diags_init(&diags, arena);
    if (kube_config_load(&source, &diags, &config) != 0) {
        for (size_t i = 0; i < diags.count; i++)
            diag_print(stderr, &diags.items[i], NULL, 0, false);
        if (diags.count == 0)
            fprintf(stderr, "coalmine: neither a kubeconfig nor a service account was found\n");
        config = NULL;
    }
    diags_release(&diags);
    return config;
}
