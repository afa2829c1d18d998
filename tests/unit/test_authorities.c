/* SSL_CERT_FILE and SSL_CERT_DIR: who is trusted, over a connection with a company's own authority.
 */
#include <errno.h>
#include <openssl/pem.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/base/arena.h"
#include "adapters/http/authorities.h"
#include "adapters/http/ca_cache.h"
#include "adapters/http/curl_transfer.h"
#include "adapters/http/server.h"
#include "tests/support/certificates.h"
#include "tests/support/suite.h"

static struct certificates certs;
static struct server *server;
static struct arena *arena;
static char folder[] = "/tmp/coalmine-authorities-XXXXXX";
static const char *file;

static void handle(void *ctx, struct server_call *c)
{
    (void)ctx;
    call_answer(c, 200, "text/plain", "ok", 2);
}

static void setup(void)
{
    struct server_options options = {.address = "127.0.0.1", .handler = handle};
    FILE *out;

    arena = arena_new(0);
    certs = certificates_make("IP:127.0.0.1", false);
    options.cert_pem = certs.server_cert;
    options.key_pem = certs.server_key;
    ck_assert_int_eq(server_start_thread(&options, &server), 0);
    ck_assert_ptr_nonnull(mkdtemp(folder));
    file = arena_printf(arena, "%s/company.crt", folder);
    out = fopen(file, "w");
    ck_assert(out && fputs(certs.ca, out) >= 0 && fclose(out) == 0);
}

static void teardown(void)
{
    server_stop(server);
    unlink(file);
    rmdir(folder);
    certificates_release(&certs);
    arena_free(arena);
}

static int ask(const char *cert_file, const char *cert_folders)
{
    char *authorities = authorities_read(cert_file, cert_folders);
    struct http_options options = {.authorities = authorities};
    struct http_client *http = http_client_curl_new_with(&options);
    struct http_request req = {
        .url = arena_printf(arena, "https://127.0.0.1:%u/", server_port(server)),
        .timeout_ms = 10000};
    struct http_response r;
    int error = http->perform(http->self, &req, &r);

    http_response_release(&r);
    http_client_curl_free(http);
    free(authorities);
    return error;
}

START_TEST(a_companys_authority_is_trusted_where_the_environment_names_it)
{
    ck_assert_int_eq(ask(NULL, ""), -EPROTO);
    ck_assert_int_eq(ask(file, NULL), 0);
    ck_assert_int_eq(ask(NULL, folder), 0);
    ck_assert_int_eq(ask("/nowhere", arena_printf(arena, "/nowhere:%s", folder)), 0);
    ck_assert_int_eq(ask("/nowhere", "/nowhere"), -EPROTO);
}
END_TEST

START_TEST(each_authority_is_read_once)
{
    char *once = authorities_read(file, "/nowhere"), *twice = authorities_read(file, folder);

    ck_assert_ptr_nonnull(once);
    ck_assert_str_eq(once, twice);
    free(once);
    free(twice);
    ck_assert_ptr_null(authorities_read(NULL, NULL));
}
END_TEST

static void write_file(const char *path, const char *text)
{
    FILE *out = fopen(path, "w");

    ck_assert(out && fputs(text, out) >= 0 && fclose(out) == 0);
}

static X509 *parse(const char *pem)
{
    BIO *in = BIO_new_mem_buf(pem, -1);
    X509 *certificate = PEM_read_bio_X509(in, NULL, NULL, NULL);

    BIO_free(in);
    return certificate;
}

/* Ask with a libcurl whose built-in CA directory is the test's folder. */
static int ask_with_ca_directory(const char *authorities)
{
    const struct http_options options = {.authorities = authorities};
    const struct http_request req = {
        .url = arena_printf(arena, "https://127.0.0.1:%u/", server_port(server))};
    CURL *easy = curl_easy_init();
    struct transfer t = {0};
    struct http_response r;
    int error;

    curl_easy_setopt(easy, CURLOPT_CAPATH, folder);
    ck_assert_int_eq(transfer_begin(&t, easy, &req, &options, &r), 0);
    error = transfer_finish(&t, curl_easy_perform(easy), &r);
    http_response_release(&r);
    curl_easy_cleanup(easy);
    transfer_end(&t);
    return error;
}

/* OpenSSL finds a CA in the directory by the hash of its name, and ignores other files. */
START_TEST(a_ca_that_is_only_in_the_ca_directory_is_trusted_while_it_is_there)
{
    struct certificates other = certificates_make("DNS:other", false);
    X509 *ca = parse(certs.ca);
    const char *hashed = arena_printf(arena, "%s/%08lx.0", folder, X509_subject_name_hash(ca));

    ck_assert_int_eq(ask_with_ca_directory(NULL), -EPROTO);
    write_file(hashed, certs.ca);
    ck_assert_int_eq(ask_with_ca_directory(NULL), 0);
    ck_assert_int_eq(ask_with_ca_directory(other.server_cert), -EPROTO);
    unlink(hashed);
    ck_assert_int_eq(ask_with_ca_directory(NULL), -EPROTO);
    X509_free(ca);
    certificates_release(&other);
}
END_TEST

START_TEST(every_certificate_of_a_bundle_counts_and_none_of_an_earlier_bundle)
{
    struct certificates other = certificates_make("DNS:other", false);
    const char *broken = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

    write_file(file, arena_printf(arena, "%s%s", other.server_cert, certs.ca));
    ck_assert_int_eq(ask(file, "/nowhere"), 0);
    write_file(file, arena_printf(arena, "%s%s", other.server_cert, other.ca));
    ck_assert_int_eq(ask(file, "/nowhere"), -EPROTO);
    write_file(file, arena_printf(arena, "%s%s", certs.ca, broken));
    ck_assert_int_eq(ask(file, "/nowhere"), -EPROTO);
    certificates_release(&other);
}
END_TEST

static const X509 *only_certificate_of_file(X509_STORE *store)
{
    ck_assert(ca_cache_trust_file(store, file));
    ck_assert_int_eq(sk_X509_OBJECT_num(X509_STORE_get0_objects(store)), 1);
    return X509_OBJECT_get0_X509(sk_X509_OBJECT_value(X509_STORE_get0_objects(store), 0));
}

START_TEST(connections_share_a_bundle_until_its_file_changes)
{
    X509_STORE *stores[] = {X509_STORE_new(), X509_STORE_new(), X509_STORE_new()};
    const X509 *first = only_certificate_of_file(stores[0]);
    X509 *renewed = parse(certs.server_cert);

    ck_assert_ptr_eq(only_certificate_of_file(stores[1]), first);
    write_file(file, certs.server_cert);
    ck_assert_int_eq(X509_cmp(only_certificate_of_file(stores[2]), renewed), 0);
    write_file(file, "");
    ck_assert(!ca_cache_trust_file(stores[2], file));
    ck_assert(!ca_cache_trust_file(stores[2], "/nowhere"));
    for (size_t i = 0; i < COUNT(stores); i++)
        X509_STORE_free(stores[i]);
    X509_free(renewed);
}
END_TEST

static const struct test tests[] = {
    GROUP("authorities", .setup = setup, .teardown = teardown),
    TEST(a_companys_authority_is_trusted_where_the_environment_names_it),
    TEST(each_authority_is_read_once),
    TEST(a_ca_that_is_only_in_the_ca_directory_is_trusted_while_it_is_there),
    TEST(every_certificate_of_a_bundle_counts_and_none_of_an_earlier_bundle),
    TEST(connections_share_a_bundle_until_its_file_changes),
};

int main(void)
{
    return suite_run("authorities", tests, COUNT(tests));
}
