/* The last CA bundle that was parsed. Connections hold references to its certificates. */
#include "adapters/http/ca_cache.h"

#include <limits.h>
#include <openssl/pem.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/strbuf.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct strbuf text;
static STACK_OF(X509_INFO) * parsed;

static void parse(const char *pem, size_t len)
{
    BIO *in = len <= INT_MAX ? BIO_new_mem_buf(pem, (int)len) : NULL;
    char no_password[] = "";

    sk_X509_INFO_pop_free(parsed, X509_INFO_free);
    parsed = in ? PEM_X509_INFO_read_bio(in, NULL, NULL, no_password) : NULL;
    BIO_free(in);
    strbuf_release(&text);
    strbuf_add(&text, pem, len);
}

static bool trust(X509_STORE *store, const char *pem, size_t len)
{
    bool ok;

    pthread_mutex_lock(&lock);
    if (parsed == NULL || text.len != len || memcmp(strbuf_str(&text), pem, len) != 0)
        parse(pem, len);
    ok = sk_X509_INFO_num(parsed) > 0;
    for (int i = 0; ok && i < sk_X509_INFO_num(parsed); i++) {
        X509 *certificate = sk_X509_INFO_value(parsed, i)->x509;

        ok = certificate == NULL || X509_STORE_add_cert(store, certificate) == 1;
    }
    pthread_mutex_unlock(&lock);
    return ok;
}

bool ca_cache_trust_text(X509_STORE *store, const char *pem)
{
    return trust(store, pem, strlen(pem));
}

bool ca_cache_trust_file(X509_STORE *store, const char *path)
{
    FILE *file = fopen(path, "rbe");
    struct strbuf pem = STRBUF_INIT;
    char bytes[4096];
    size_t len;
    bool ok;

    if (file == NULL)
        return false;
    while ((len = fread(bytes, 1, sizeof bytes, file)) > 0)
        strbuf_add(&pem, bytes, len);
    ok = !ferror(file) && !pem.failed && trust(store, strbuf_str(&pem), pem.len);
    (void)fclose(file);
    strbuf_release(&pem);
    return ok;
}
