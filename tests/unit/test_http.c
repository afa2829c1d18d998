/* HTTP requests and the server: errors, proxies, redirects and TLS. */
#include "adapters/http/http.h"

#include <arpa/inet.h>
#include <check.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "adapters/base/strbuf.h"
#include "adapters/http/server.h"
#include "tests/support/certificates.h"
#include "tests/support/suite.h"

static const struct text_case {
    const char *method, *url, *cause, *want;
} text_cases[] = {
    {"POST", "http://127.0.0.1:1/x", "EOF", "Post \"http://127.0.0.1:1/x\": EOF"},
    {NULL, "http://h/", "EOF", "Get \"http://h/\": EOF"},
    {"PUT", "http://user:secret@h/a@b", "EOF", "Put \"http://user:***@h/a@b\": EOF"},
    {"GET", "http://user@h/x:y@z", "EOF", "Get \"http://user@h/x:y@z\": EOF"},
    {"GET", "http://h/\"\\\n", "EOF", "Get \"http://h/\\\"\\\\\\x0a\": EOF"},
};

START_TEST(errors_are_worded_as_go_words_them)
{
    const struct text_case *c = &text_cases[_i];
    char out[256];

    http_error_text(out, sizeof out, c->method, c->url, c->cause);
    ck_assert_str_eq(out, c->want);
}
END_TEST

START_TEST(a_long_error_is_cut_and_terminated)
{
    char out[12];

    http_error_text(out, sizeof out, "GET", "http://example.com/", "EOF");
    ck_assert_str_eq(out, "Get \"http:/");
}
END_TEST

/* Queries are long, and the cause is what somebody wants to read. */
START_TEST(of_a_long_url_the_cause_is_kept)
{
    char url[700] = "http://prometheus/", out[40];

    memset(url + strlen(url), 'q', sizeof url - 1 - strlen(url));
    url[sizeof url - 1] = '\0';
    http_error_text(out, sizeof out, "GET", url, "EOF");
    ck_assert_str_eq(out, "Get \"http://prometheus/qqqqqqq...\": EOF");
}
END_TEST

static const struct address_case {
    const char *address;
    bool refused;
} address_cases[] = {
    {"169.254.169.254", true},
    {"169.254.0.1", true},
    {"169.253.0.1", false},
    {"100.100.100.200", true},
    {"168.63.129.16", true},
    {"10.0.0.1", false},
    {"127.0.0.1", false},
    {"fe80::1", true},
    {"fe80::1%eth0", true},
    {"febf::1", true},
    {"fec0::1", false},
    {"fd00:ec2::254", true},
    {"::ffff:169.254.1.1", true},
    {"::ffff:10.0.0.1", false},
    {"64:ff9b::a9fe:a9fe", true},
    {"2002:a9fe:a9fe::1", true},
    {"::1", false},
    {"fd20:ce::254", true},
    {"not an address", false},
};

START_TEST(metadata_addresses_are_told_from_others)
{
    const struct address_case *c = &address_cases[_i];

    ck_assert_msg(http_address_is_refused(c->address) == c->refused, "%s", c->address);
}
END_TEST

START_TEST(only_a_request_for_the_own_identity_is_exempt_and_only_without_redirects)
{
    const struct address_case *c = &address_cases[_i];
    const struct http_options o = {.reach = HTTP_REACH_NO_LINK_LOCAL};
    struct http_request req = {0};

    ck_assert(http_request_is_refused(&o, &req, c->address) == c->refused);
    req.is_for_own_identity = true;
    ck_assert(!http_request_is_refused(&o, &req, c->address));
    req.follow_redirects = true;
    ck_assert(http_request_is_refused(&o, &req, c->address) == c->refused);
}
END_TEST

/* ---- proxies ---- */

static const char *const proxied[] = {"http://example.com/",
                                      "https://example.com/",
                                      "http://sub.example.com/",
                                      "http://example.com:8080/x",
                                      "http://10.1.2.3/",
                                      "https://10.1.2.3/",
                                      "http://[fd00::1]/",
                                      "http://localhost/",
                                      "http://127.0.0.1:9/",
                                      "http://127.9.9.9/",
                                      "http://[::1]/",
                                      "http://a.svc/",
                                      "http://x.y.cluster.local:9090/q?u=http://example.com",
                                      "http://user:pw@Sub.Example.COM/",
                                      "http://svc/",
                                      "http://[::ffff:127.0.0.1]/",
                                      "http://[::ffff:10.1.2.3]/"};

/*
 * What golang.org/x/net/http/httpproxy answered for each URL above: p = HTTP_PROXY, s =
 * HTTPS_PROXY, - = none.
 */
static const struct no_proxy_case {
    const char *no_proxy, *want;
} no_proxy_cases[] = {
    {"", "pspppsp----pppp-p"},
    {"*", "-----------------"},
    {"a.com,*", "-----------------"},
    {"* ", "-----------------"},
    {"*.com", "----psp----pp-p-p"},
    {".com", "----psp----pp-p-p"},
    {"com", "----psp----pp-p-p"},
    {"example.com", "----psp----pp-p-p"},
    {"*.example.com", "ps-ppsp----pp-p-p"},
    {".example.com", "ps-ppsp----pp-p-p"},
    {"example.com:8080", "psp-psp----pppp-p"},
    {"EXAMPLE.com", "----psp----pp-p-p"},
    {" example.com ,x", "----psp----pp-p-p"},
    {"10.0.0.0/8", "pspp--p----pppp--"},
    {"10.1.2.3", "pspp--p----pppp--"},
    {"10.1.2.3:80", "pspp-sp----pppp--"},
    {"10.1.2.3:443", "psppp-p----pppp-p"},
    {"fd00::/8", "psppps-----pppp-p"},
    {"fd00::1", "psppps-----pppp-p"},
    {"[fd00::1]:80", "psppps-----pppp-p"},
    {"::ffff:10.1.2.3", "pspp--p----pppp--"},
    {"0.0.0.0/0", "pspp--p----pppp--"},
    {"::/0", "psppps-----pppp-p"},
    {"10.0.0.0/33", "pspppsp----pppp-p"},
    {"10.0.0.0/", "pspppsp----pppp-p"},
    {":80", "pspppsp----pppp-p"},
    {"ample.com", "pspppsp----pppp-p"},
    {"sub.example.com", "ps-ppsp----pp-p-p"},
    {"svc,.cluster.local", "pspppsp------p--p"},
    {"10.*", "pspppsp----pppp-p"},
    {"a.example.com:443", "pspppsp----pppp-p"},
    {"*.example.com:443", "pspppsp----pppp-p"},
    {"..example.com", "pspppsp----pppp-p"},
    {".", "pspppsp----pppp-p"},
    {"*.", "pspppsp----pppp-p"},
};

START_TEST(no_proxy_means_what_it_means_to_go)
{
    const struct no_proxy_case *c = &no_proxy_cases[_i];
    struct http_options o = {.http_proxy = "p:1", .https_proxy = "s:2", .no_proxy = c->no_proxy};

    for (size_t i = 0; i < sizeof proxied / sizeof *proxied; i++) {
        const char *got = http_proxy_for(&o, proxied[i]);

        ck_assert_msg((*got ? *got : '-') == c->want[i], "NO_PROXY=%s %s: got '%s', Go %c",
                      c->no_proxy, proxied[i], got, c->want[i]);
    }
}
END_TEST

START_TEST(a_proxy_without_a_port_has_that_of_its_scheme)
{
    ck_assert_int_eq(http_proxy_port("http://proxy.corp"), 80);
    ck_assert_int_eq(http_proxy_port("HTTPS://proxy.corp"), 443);
    ck_assert_int_eq(http_proxy_port("socks5://proxy.corp"), 1080);
    ck_assert_int_eq(http_proxy_port("socks.corp"), 80);
}
END_TEST

/* ---- against a server ---- */

static struct server *server;

/* An answer in so many pieces, each longer than the one before. */
enum { PIECES = 30, PIECE_STEP = 1000 };
static int piece, pieces_ended; /* the server's thread has these until it has ended */

static char letter_of(int i)
{
    return (char)('a' + i % 26);
}

static bool add_piece(void *ctx, struct strbuf *out)
{
    (void)ctx;
    piece++;
    for (int i = 0; i < piece * PIECE_STEP; i++)
        strbuf_addc(out, letter_of(piece));
    return piece < PIECES;
}

static void end_pieces(void *ctx)
{
    (void)ctx;
    pieces_ended++;
}

static void echo(void *ctx, struct server_call *c)
{
    const char *path = call_path(c);
    size_t len;
    const char *body = call_body(c, &len);

    (void)ctx;
    if (strcmp(path, "/teapot") == 0) {
        call_add_header(c, "X-Kind", "kettle");
        call_answer(c, 418, "text/plain", "short and stout", 15);
    } else if (strcmp(path, "/to-ftp") == 0) {
        call_add_header(c, "Location", "ftp://127.0.0.1:1/x");
        call_answer(c, 302, NULL, "", 0);
    } else if (strcmp(path, "/to-localhost") == 0) {
        char to[64];

        snprintf(to, sizeof to, "http://localhost:%u/teapot", server_port(server));
        call_add_header(c, "Location", to);
        call_answer(c, 302, NULL, "", 0);
    } else if (strcmp(path, "/redirect") == 0) {
        call_add_header(c, "Location", "/teapot");
        call_answer(c, 302, NULL, "", 0);
    } else if (strcmp(path, "/key") == 0) {
        const char *key = call_header(c, "DD-API-KEY");
        call_answer(c, 200, "text/plain", key ? key : "absent", key ? strlen(key) : 6);
    } else if (strcmp(path, "/to") == 0) {
        call_add_header(c, "Location", call_query(c, "x"));
        call_answer(c, 307, NULL, "", 0);
    } else if (strcmp(path, "/method") == 0) {
        call_answer(c, 200, "text/plain", call_method(c), strlen(call_method(c)));
    } else if (strcmp(path, "/query") == 0) {
        const char *x = call_query(c, "x");
        call_answer(c, 200, "text/plain", x ? x : "absent", x ? strlen(x) : 6);
    } else if (strcmp(path, "/hang") == 0) {
        /* never answered */
    } else if (strcmp(path, "/pieces") == 0) {
        piece = pieces_ended = 0;
        call_answer_pieces(c, 200, "text/plain", add_piece, end_pieces, NULL);
    } else if (strcmp(path, "/stream") == 0) {
        call_stream_begin(c, 200, "text/plain", NULL, NULL);
        call_stream_write(c, "one,", 4);
        call_stream_write(c, "two", 3);
        call_stream_end(c);
    } else {
        const char *type = call_header(c, "Content-Type");
        call_answer(c, 200, type ? type : "application/octet-stream", body, len);
    }
}

static struct http_client *client;
static char url[128];

static void start(const struct certificates *certs, const struct http_options *options)
{
    struct server_options o = {.address = "127.0.0.1", .handler = echo, .body_max = 1000};

    if (certs) {
        o.cert_pem = certs->server_cert;
        o.key_pem = certs->server_key;
    }
    ck_assert_int_eq(server_start_thread(&o, &server), 0);
    client = http_client_curl_new_with(options);
    ck_assert_ptr_nonnull(client);
}

static void start_plain(void)
{
    start(NULL, NULL);
}

static void stop(void)
{
    http_client_curl_free(client);
    server_stop(server);
    client = NULL;
    server = NULL;
}

static struct http_request request(const char *method, const char *path)
{
    struct http_request r = {.method = method, .url = url};

    snprintf(url, sizeof url, "http://127.0.0.1:%u%s", server_port(server), path);
    return r;
}

static const struct page_case {
    char body[96];
    bool elsewhere, page, login;
} page_cases[] = {
    {"", false, false, false},
    {"", true, false, false},
    {"ok", true, false, false},
    {"{\"type\": \"password\"}", true, false, false},
    {"<html>ok</html>", false, true, false},
    {"<html>ok</html>", true, true, true},
    {"<!DOCTYPE html><a type=button>Approved</a> password=1", false, true, false},
    {"<!DOCTYPE html><form><input type=\"password\"></form>", false, true, true},
    {"<HTML><INPUT TYPE='Password'></HTML>", false, true, true},
    {"<html><input type=password>", false, true, true},
    {"\xef\xbb\xbf<!-- Copyright -->\r\n<!-- -->\n<!DOCTYPE html><input type=password>", false,
     true, true},
    {"<?xml version=\"1.0\"?><html>", false, true, false},
    {"<?xml version=\"1.0\"?><ok/>", false, false, false},
    {"<!-- cut", false, false, false},
};

START_TEST(the_page_of_a_login_is_told_from_others)
{
    const struct page_case *c = &page_cases[_i];
    char body[sizeof c->body];
    const struct http_response r = {.body = strcpy(body, c->body), .elsewhere = c->elsewhere};

    ck_assert_int_eq(http_response_is_page(&r), c->page);
    ck_assert_int_eq(http_response_is_login(&r), c->login);
}
END_TEST

START_TEST(an_answer_has_status_headers_and_body)
{
    struct http_request req = request(NULL, "/teapot");
    struct http_response r;

    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_int_eq(r.status, 418);
    ck_assert_str_eq(http_response_header(&r, "x-kind"), "kettle");
    ck_assert_str_eq(r.body, "short and stout");
    ck_assert_uint_eq(r.body_len, 15);
    http_response_release(&r);
}
END_TEST

START_TEST(a_body_is_sent_with_its_method_and_type)
{
    struct http_request req = request("PATCH", "/echo");
    struct http_header type = {"Content-Type", "application/merge-patch+json"};
    struct http_response r;

    req.body = "{\"a\":null}";
    req.body_len = 10;
    req.headers = &type;
    req.header_count = 1;
    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_str_eq(r.body, "{\"a\":null}");
    ck_assert_str_eq(http_response_header(&r, "Content-Type"), "application/merge-patch+json");
    http_response_release(&r);
    req = request("PATCH", "/method");
    req.body = "x";
    req.body_len = 1;
    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_str_eq(r.body, "PATCH");
    http_response_release(&r);
}
END_TEST

START_TEST(one_client_serves_many_methods_in_turn)
{
    static const char *const methods[] = {"POST", "GET", "DELETE", "PUT", "GET"};

    for (size_t i = 0; i < 5; i++) {
        struct http_request req = request(methods[i], "/method");
        struct http_response r;
        ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
        ck_assert_str_eq(r.body, methods[i]);
        http_response_release(&r);
    }
}
END_TEST

START_TEST(redirects_are_followed_only_when_asked)
{
    struct http_request req = request(NULL, "/redirect");
    struct http_response r;

    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_int_eq(r.status, 302);
    http_response_release(&r);
    req.follow_redirects = true;
    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_int_eq(r.status, 418);
    ck_assert_ptr_null(http_response_header(&r, "Location"));
    ck_assert(!r.elsewhere);
    http_response_release(&r);
    req = request(NULL, "/to-localhost");
    req.follow_redirects = true;
    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_int_eq(r.status, 418);
    ck_assert(r.elsewhere);
    http_response_release(&r);
}
END_TEST

START_TEST(a_redirect_to_another_server_gets_no_header)
{
    static const struct http_header key = {"DD-API-KEY", "hush"};
    const struct server_options o = {.address = "127.0.0.1", .handler = echo};
    struct server *neighbour;

    ck_assert_int_eq(server_start_thread(&o, &neighbour), 0);
    for (int i = 0; i < 3; i++) { /* the same server, another host, another port */
        struct http_request req;
        struct http_response r;
        char path[64];

        snprintf(path, sizeof path, "/to?x=http://%s:%u/key", i == 1 ? "localhost" : "127.0.0.1",
                 server_port(i == 2 ? neighbour : server));
        req = request(NULL, path);
        req.follow_redirects = true;
        req.headers = &key;
        req.header_count = 1;
        ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
        ck_assert_str_eq(r.body, i == 0 ? "hush" : "absent");
        http_response_release(&r);
    }
    server_stop(neighbour);
}
END_TEST

START_TEST(a_redirect_to_another_protocol_is_refused)
{
    struct http_request req = request(NULL, "/to-ftp");
    struct http_response r;

    req.follow_redirects = true;
    ck_assert_int_eq(client->perform(client->self, &req, &r), -EPROTO);
    /* "not supported" to libcurl 7.88, "disabled" to 8.14 */
    ck_assert_msg(strstr(r.error, "Protocol \"ftp\" ") != NULL, "%s", r.error);
    http_response_release(&r);
}
END_TEST

START_TEST(an_argument_is_decoded_and_absent_differs_from_empty)
{
    static const char *const cases[][2] = {{"/query?x=a%20b%2Fc", "a b/c"},
                                           {"/query?x=", ""},
                                           {"/query?x", ""},
                                           {"/query?y=1", "absent"}};

    for (size_t i = 0; i < 4; i++) {
        struct http_request req = request(NULL, cases[i][0]);
        struct http_response r;
        ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
        ck_assert_str_eq(r.body, cases[i][1]);
        http_response_release(&r);
    }
}
END_TEST

START_TEST(a_body_over_the_limit_is_cut_and_marked)
{
    struct http_request req = request(NULL, "/teapot");
    struct http_response r;

    req.body_max = 5;
    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_str_eq(r.body, "short");
    ck_assert(r.truncated);
    http_response_release(&r);
}
END_TEST

START_TEST(a_request_too_large_for_the_server_is_refused)
{
    struct http_request req = request("POST", "/echo");
    struct http_response r;
    char body[2000];

    memset(body, 'x', sizeof body);
    req.body = body;
    req.body_len = sizeof body;
    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_int_eq(r.status, 413);
    http_response_release(&r);
}
END_TEST

START_TEST(silence_ends_at_the_deadline)
{
    struct http_request req = request("POST", "/hang");
    struct http_response r;
    char want[256];

    req.timeout_ms = 100;
    ck_assert_int_eq(client->perform(client->self, &req, &r), -ETIMEDOUT);
    snprintf(want, sizeof want, "Post \"%s\": context deadline exceeded", url);
    ck_assert_str_eq(r.error, want);
    http_response_release(&r);
}
END_TEST

START_TEST(a_closed_port_is_refused_in_gos_words)
{
    struct http_request req = {.method = "POST", .url = "http://127.0.0.1:1/x"};
    struct http_response r;

    ck_assert_int_eq(client->perform(client->self, &req, &r), -ECONNREFUSED);
    ck_assert_str_eq(
        r.error,
        "Post \"http://127.0.0.1:1/x\": dial tcp 127.0.0.1:1: connect: connection refused");
    http_response_release(&r);
}
END_TEST

START_TEST(an_unknown_name_has_no_such_host)
{
    struct http_request req = {.url = "http://no..name/x"}; /* for which no server is asked */
    struct http_response r;

    ck_assert_int_eq(client->perform(client->self, &req, &r), -EHOSTUNREACH);
    ck_assert_str_eq(r.error, "Get \"http://no..name/x\": dial tcp: lookup no..name: no such host");
    http_response_release(&r);
}
END_TEST

START_TEST(only_http_is_spoken)
{
    static const char *const urls[][2] = {
        {"file:///etc/passwd", "Get \"file:///etc/passwd\": unsupported protocol scheme \"file\""},
        {"prometheus:9090", "Get \"prometheus:9090\": unsupported protocol scheme \"prometheus\""},
        {"prometheus", "Get \"prometheus\": unsupported protocol scheme \"\""},
    };

    for (size_t i = 0; i < 3; i++) {
        struct http_request req = {.url = urls[i][0]};
        struct http_response r;
        ck_assert_int_eq(client->perform(client->self, &req, &r), -EINVAL);
        ck_assert_str_eq(r.error, urls[i][1]);
        http_response_release(&r);
    }
}
END_TEST

START_TEST(a_header_cannot_smuggle_another)
{
    struct http_request req = request(NULL, "/teapot");
    struct http_header bad = {"X-A", "1\r\nX-B: 2"};
    struct http_response r;

    req.headers = &bad;
    req.header_count = 1;
    ck_assert_int_eq(client->perform(client->self, &req, &r), -EINVAL);
    http_response_release(&r);
}
END_TEST

/* A port of the test stands for a metadata service, so a broken guard reaches only that port. */
static const struct server_options metadata = {.address = "127.0.0.3", .handler = echo};
static const struct http_options guarded = {.reach = HTTP_REACH_NO_LINK_LOCAL,
                                            .refused = "127.0.0.3"};

/* However the address is written, whoever leads there, and whoever would go in our stead. */
static const struct guarded_case {
    const char *host;
    enum { DIRECTLY, BY_REDIRECT, BY_PROXY } way;
} guarded_cases[] = {
    {"127.0.0.3", DIRECTLY},       {"2130706435", DIRECTLY},         {"0x7f.0.0.0x3", DIRECTLY},
    {"127.3", DIRECTLY},           {"[::ffff:127.0.0.3]", DIRECTLY}, {"[::ffff:7f00:3]", DIRECTLY},
    {"127.0.0.3", BY_REDIRECT},    {"127.0.0.3", BY_PROXY},          {"2130706435", BY_PROXY},
    {"[::ffff:7f00:3]", BY_PROXY},
};

/* Request this host and port. The test's server redirects there, or is the proxy. */
static void expect_way(struct http_client *c, struct guarded_case g, uint16_t port,
                       const char *refusal)
{
    char path[80];
    struct http_request req;
    struct http_response r;

    snprintf(path, sizeof path, "/to?x=http://%s:%u/", g.host, port);
    req = request(NULL, g.way == BY_REDIRECT ? path : "");
    req.proxy_url = g.way == BY_PROXY ? req.url : NULL;
    if (g.way != BY_REDIRECT)
        req.url = strstr(path, "http://");
    req.follow_redirects = true;
    req.timeout_ms = 30000;
    ck_assert_int_eq(c->perform(c->self, &req, &r), refusal ? -EHOSTUNREACH : 0);
    ck_assert_msg(!refusal || strstr(r.error, refusal), "%s: %s", g.host, r.error);
    http_response_release(&r);
}

START_TEST(no_way_leads_to_a_metadata_service)
{
    struct http_client *c = http_client_curl_new_with(&guarded);
    uint16_t port;
    const int fd = server_listen(&metadata, &port);
    char refusal[80];

    ck_assert_int_ge(fd, 0);
    snprintf(refusal, sizeof refusal, ":%u: refused: a link-local or metadata address", port);
    expect_way(c, guarded_cases[_i], port, refusal);
    ck_assert_msg(accept(fd, NULL, NULL) < 0, "the client has connected");
    expect_way(c, (struct guarded_case){"127.0.0.1", DIRECTLY}, server_port(server), NULL);
    close(fd);
    http_client_curl_free(c);
}
END_TEST

START_TEST(the_own_port_gets_no_connection)
{
    struct http_options options = {0};
    const int fd = server_listen(&metadata, &options.own_port);
    struct http_client *c = http_client_curl_new_with(&options);

    ck_assert_int_ge(fd, 0);
    expect_way(c, guarded_cases[0], options.own_port, "refused: the operator's own page");
    ck_assert_msg(accept(fd, NULL, NULL) < 0, "the client has connected");
    close(fd);
    http_client_curl_free(c);
}
END_TEST

/* The clients of one loop share their connections, and some of them have no guard. */
START_TEST(an_open_connection_is_refused_too)
{
    const struct guarded_case way = {"127.0.0.3", BY_REDIRECT};
    struct http_options options = {0};
    struct http_client *c = http_client_curl_new_with(&options);
    struct server *refused;

    ck_assert_int_eq(server_start_thread(&metadata, &refused), 0);
    expect_way(c, way, server_port(refused), NULL);
    options = _i ? guarded : (struct http_options){.own_port = server_port(refused)};
    expect_way(c, way, server_port(refused), "refused: ");
    http_client_curl_free(c);
    server_stop(refused);
}
END_TEST

START_TEST(a_redirect_keeps_headers_from_http_to_https_but_not_back)
{
    static const struct http_header key = {"DD-API-KEY", "hush"};
    struct certificates certs = certificates_make("IP:127.0.0.1", false);
    const struct server_options o = {.address = "127.0.0.1",
                                     .handler = echo,
                                     .cert_pem = certs.server_cert,
                                     .key_pem = certs.server_key};
    const struct http_options options = {.authorities = certs.ca};
    const struct http_request req = {
        .url = url, .follow_redirects = true, .headers = &key, .header_count = 1};
    struct http_client *c = http_client_curl_new_with(&options);
    struct http_response r;
    struct server *secure;
    char ends[2][32];

    ck_assert_int_eq(server_start_thread(&o, &secure), 0);
    snprintf(ends[0], sizeof ends[0], "http://127.0.0.1:%u", server_port(server));
    snprintf(ends[1], sizeof ends[1], "https://127.0.0.1:%u", server_port(secure));
    snprintf(url, sizeof url, "%.31s/to?x=%.31s/key", ends[_i], ends[!_i]);
    ck_assert_int_eq(c->perform(c->self, &req, &r), 0);
    ck_assert_str_eq(r.body, _i ? "absent" : "hush");
    http_response_release(&r);
    http_client_curl_free(c);
    server_stop(secure);
    certificates_release(&certs);
}
END_TEST

/* The test's server is the proxy, and no name server is asked for this name. */
START_TEST(a_request_can_refuse_the_proxy)
{
    const struct http_options options = {.http_proxy = request(NULL, "").url};
    const struct http_request req = {.url = "http://no..name/", .no_proxy = _i};
    struct http_client *c = http_client_curl_new_with(&options);
    struct http_response r;

    ck_assert_int_eq(c->perform(c->self, &req, &r), _i ? -EHOSTUNREACH : 0);
    http_response_release(&r);
    http_client_curl_free(c);
}
END_TEST

static void redirect_to_server(void *ctx, struct server_call *c)
{
    call_add_header(c, "Location", ctx);
    call_answer(c, 302, NULL, "", 0);
}

/* The test's server stands for the page, and a second one for any other port of loopback. */
START_TEST(the_own_port_is_refused_and_its_neighbour_is_not)
{
    const struct http_options options = {.own_port = server_port(server)};
    struct http_client *c = http_client_curl_new_with(&options);
    char page[64], other[64];
    struct server_options o = {.address = "127.0.0.1", .handler = redirect_to_server, .ctx = page};
    const struct http_request refused[] = {{.url = page},
                                           {.url = other, .follow_redirects = true},
                                           {.url = other, .proxy_url = page}};
    struct server *neighbour;
    struct http_response r;

    snprintf(page, sizeof page, "http://127.0.0.1:%u/", server_port(server));
    ck_assert_int_eq(server_start_thread(&o, &neighbour), 0);
    snprintf(other, sizeof other, "http://127.0.0.1:%u/", server_port(neighbour));
    for (size_t i = 0; i < COUNT(refused); i++) {
        ck_assert_int_eq(c->perform(c->self, &refused[i], &r), -EHOSTUNREACH);
        ck_assert_msg(strstr(r.error, "refused: the operator's own page"), "%s", r.error);
        http_response_release(&r);
    }
    ck_assert_int_eq(c->perform(c->self, &(struct http_request){.url = other}, &r), 0);
    ck_assert_int_eq(r.status, 302);
    http_response_release(&r);
    ck_assert(http_options_is_own(&options, NULL, "::1", options.own_port));
    ck_assert(http_options_is_own(&options, NULL, "0.0.0.0", options.own_port));
    ck_assert(http_options_is_own(&options, "10.0.0.7", "10.0.0.7", options.own_port));
    ck_assert(!http_options_is_own(&options, "10.0.0.7", "10.0.0.8", options.own_port));
    http_client_curl_free(c);
    server_stop(neighbour);
}
END_TEST

/* More clients than the server takes, each with a byte and no end: who asks is answered. */
START_TEST(slow_clients_hold_nobody_else_up)
{
    struct server_options o = {.address = "127.0.0.1", .handler = echo, .connections_max = 20};
    struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    struct http_request req;
    struct http_response r;
    int slow[100];

    server_stop(server);
    ck_assert_int_eq(server_start_thread(&o, &server), 0);
    a.sin_port = htons(server_port(server));
    for (int i = 0; i < 100; i++) {
        slow[i] = socket(AF_INET, SOCK_STREAM, 0);
        ck_assert_int_eq(connect(slow[i], (struct sockaddr *)&a, sizeof a), 0);
        (void)send(slow[i], "G", 1, MSG_NOSIGNAL); /* it may have been sent away by now */
    }
    req = request(NULL, "/teapot");
    req.timeout_ms = 15000;
    ck_assert_msg(client->perform(client->self, &req, &r) == 0, "%s", r.error);
    ck_assert_int_eq(r.status, 418);
    http_response_release(&r);
    for (int i = 0; i < 100; i++)
        close(slow[i]);
}
END_TEST

START_TEST(a_port_belongs_to_one_server)
{
    struct server_options o = {
        .address = "127.0.0.1", .handler = echo, .port = server_port(server)};
    struct server *second = NULL;

    ck_assert_int_eq(server_start_thread(&o, &second), -EADDRINUSE);
}
END_TEST

static bool gather(void *ctx, const char *bytes, size_t len)
{
    char *out = ctx;

    strncat(out, bytes, len);
    return true;
}

static bool only_first(void *ctx, const char *bytes, size_t len)
{
    gather(ctx, bytes, len);
    return false;
}

START_TEST(a_stream_arrives_whole_and_other_answers_are_collected)
{
    struct http_request req = request(NULL, "/stream");
    struct http_response r;
    char got[64] = "";

    ck_assert_int_eq(client->stream(client->self, &req, gather, got, &r), 0);
    ck_assert_int_eq(r.status, 200);
    ck_assert_str_eq(got, "one,two");
    http_response_release(&r);
    req = request(NULL, "/teapot");
    got[0] = '\0';
    ck_assert_int_eq(client->stream(client->self, &req, gather, got, &r), 0);
    ck_assert_str_eq(r.body, "short and stout");
    ck_assert_str_eq(got, "");
    http_response_release(&r);
    req = request(NULL, "/stream");
    ck_assert_int_eq(client->stream(client->self, &req, only_first, got, &r), 0);
    ck_assert(strncmp(got, "one,", 4) == 0);
    http_response_release(&r);
}
END_TEST

/* Read what one TLS record or one plain request takes: left unread, it would turn the close into a
 * reset, which may overtake the answer. */
static void read_greeting(int peer)
{
    unsigned char bytes[2048];
    size_t got = 0, want = 1;

    while (got < want) {
        ssize_t n = read(peer, bytes + got, sizeof bytes - got);
        if (n <= 0)
            return;
        got += (size_t)n;
        if (bytes[0] == 22) /* a handshake: a header of five bytes that ends with the length */
            want = got < 5 ? 5 : 5 + (size_t)(bytes[3] << 8 | bytes[4]);
        if (want > sizeof bytes)
            return;
    }
}

/* A server for one connection, of any protocol: it reads, says `answer`, and hangs up. */
static uint16_t answer_once(const char *answer)
{
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t len = sizeof a;

    ck_assert_int_eq(bind(fd, (struct sockaddr *)&a, sizeof a), 0);
    ck_assert_int_eq(listen(fd, 1), 0);
    getsockname(fd, (struct sockaddr *)&a, &len);
    if (fork() == 0) {
        int peer = accept(fd, NULL, NULL);
        char rest[64];
        read_greeting(peer);
        if (write(peer, answer, strlen(answer)) < 0)
            _exit(1);
        shutdown(peer, SHUT_WR);
        while (read(peer, rest, sizeof rest) > 0)
            ;
        _exit(0);
    }
    close(fd);
    return ntohs(a.sin_port);
}

START_TEST(an_answer_in_pieces_arrives_whole_and_ends_once)
{
    struct http_request req = request(NULL, "/pieces");
    struct http_response r;
    const char *at;

    ck_assert_int_eq(client->perform(client->self, &req, &r), 0);
    ck_assert_int_eq(r.status, 200);
    at = r.body;
    for (int i = 1; i <= PIECES; i++) {
        ck_assert_uint_eq(strspn(at, (char[]){letter_of(i), '\0'}), (size_t)i * PIECE_STEP);
        at += i * PIECE_STEP;
    }
    ck_assert_str_eq(at, "");
    http_response_release(&r);
    stop();
    ck_assert_int_eq(pieces_ended, 1);
    start_plain();
}
END_TEST

START_TEST(a_proxy_that_refuses_a_tunnel_is_quoted)
{
    const struct http_options options = {.https_proxy = url};
    const struct http_request req = {.url = "https://prometheus.test/"};
    struct http_client *c;
    struct http_response r;

    snprintf(url, sizeof url, "http://127.0.0.1:%u",
             answer_once("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n"));
    c = http_client_curl_new_with(&options);
    ck_assert_int_lt(c->perform(c->self, &req, &r), 0);
    ck_assert_msg(strstr(r.error, "407") && !strstr(r.error, "reset by peer"), "%s", r.error);
    http_response_release(&r);
    http_client_curl_free(c);
}
END_TEST

START_TEST(a_closed_connection_is_eof)
{
    struct http_request req = {.url = url};
    struct http_response r;
    char want[160];

    snprintf(url, sizeof url, "http://127.0.0.1:%u/x", answer_once(""));
    ck_assert_int_eq(client->perform(client->self, &req, &r), -ECONNRESET);
    snprintf(want, sizeof want, "Get \"%s\": EOF", url);
    ck_assert_str_eq(r.error, want);
    http_response_release(&r);
}
END_TEST

/* ---- TLS ---- */

static const struct tls_case {
    const char *name, *san;
    bool expired, give_ca, insecure;
    const char *server_name;
    int want;
    const char *want_text; /* in the error */
} tls_cases[] = {
    {"trusted", "IP:127.0.0.1", false, true, false, NULL, 0, NULL},
    {"unknown authority", "IP:127.0.0.1", false, false, false, NULL, -EPROTO,
     "tls: failed to verify certificate: x509: certificate signed by unknown authority"},
    {"another name", "DNS:elsewhere", false, true, false, NULL, -EPROTO,
     "tls: failed to verify certificate: "},
    {"another name, asked for", "DNS:elsewhere", false, true, false, "elsewhere", 0, NULL},
    {"expired", "IP:127.0.0.1", true, true, false, NULL, -EPROTO,
     "tls: failed to verify certificate: x509: certificate has expired or is not yet valid"},
    {"insecure", "DNS:elsewhere", true, false, true, NULL, 0, NULL},
};

START_TEST(a_server_is_verified)
{
    const struct tls_case *c = &tls_cases[_i];
    struct certificates certs = certificates_make(c->san, c->expired);
    struct http_tls tls = {.ca_pem = c->give_ca ? certs.ca : NULL,
                           .insecure = c->insecure,
                           .server_name = c->server_name};
    struct http_request req = {.url = url, .tls = &tls, .timeout_ms = 60000};
    struct http_response r;
    int got;

    start(&certs, NULL);
    snprintf(url, sizeof url, "https://127.0.0.1:%u/teapot", server_port(server));
    got = client->perform(client->self, &req, &r);
    ck_assert_msg(got == c->want, "%s: got %d: %s", c->name, got, r.error);
    if (c->want_text)
        ck_assert_msg(strstr(r.error, c->want_text) != NULL, "%s: %s", c->name, r.error);
    http_response_release(&r);
    certificates_release(&certs);
    stop();
}
END_TEST

START_TEST(plain_http_on_a_tls_url_is_named)
{
    struct http_request req = {.url = url};
    struct http_response r;
    char want[200];

    snprintf(url, sizeof url, "https://127.0.0.1:%u/",
             answer_once("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n"));
    ck_assert_int_eq(client->perform(client->self, &req, &r), -EPROTO);
    snprintf(want, sizeof want, "Get \"%s\": http: server gave HTTP response to HTTPS client", url);
    ck_assert_str_eq(r.error, want);
    http_response_release(&r);
}
END_TEST

START_TEST(a_filled_response_owns_copies)
{
    struct http_header h[] = {{"A", "1"}, {"B", "2"}};
    struct http_response r;

    ck_assert_int_eq(http_response_fill(&r, 201, h, 2, "body", 4), 0);
    ck_assert_str_eq(http_response_header(&r, "b"), "2");
    ck_assert_str_eq(r.body, "body");
    http_response_release(&r);
    ck_assert_int_eq(http_response_fill(&r, 204, NULL, 0, NULL, 0), 0);
    ck_assert_str_eq(r.body, "");
    ck_assert_ptr_null(http_response_header(&r, "b"));
    http_response_release(&r);
}
END_TEST

static const struct test tests[] = {
    GROUP("pure"),
    TEST_EACH(errors_are_worded_as_go_words_them, text_cases),
    TEST(a_long_error_is_cut_and_terminated),
    TEST(of_a_long_url_the_cause_is_kept),
    TEST_EACH(metadata_addresses_are_told_from_others, address_cases),
    TEST_EACH(only_a_request_for_the_own_identity_is_exempt_and_only_without_redirects,
              address_cases),
    TEST(a_filled_response_owns_copies),
    TEST_EACH(the_page_of_a_login_is_told_from_others, page_cases),
    TEST_EACH(no_proxy_means_what_it_means_to_go, no_proxy_cases),
    TEST(a_proxy_without_a_port_has_that_of_its_scheme),
    GROUP("served", .setup = start_plain, .teardown = stop),
    TEST(an_answer_has_status_headers_and_body),
    TEST(a_body_is_sent_with_its_method_and_type),
    TEST(one_client_serves_many_methods_in_turn),
    TEST(redirects_are_followed_only_when_asked),
    TEST(a_redirect_to_another_server_gets_no_header),
    TEST(a_redirect_to_another_protocol_is_refused),
    TEST(the_own_port_is_refused_and_its_neighbour_is_not),
    TEST_EACH(no_way_leads_to_a_metadata_service, guarded_cases),
    TEST(the_own_port_gets_no_connection),
    TEST_TIMES(an_open_connection_is_refused_too, 2),
    TEST_TIMES(a_redirect_keeps_headers_from_http_to_https_but_not_back, 2),
    TEST(an_argument_is_decoded_and_absent_differs_from_empty),
    TEST(a_body_over_the_limit_is_cut_and_marked),
    TEST(a_request_too_large_for_the_server_is_refused),
    TEST(silence_ends_at_the_deadline),
    TEST(a_closed_port_is_refused_in_gos_words),
    TEST(an_unknown_name_has_no_such_host),
    TEST(only_http_is_spoken),
    TEST(a_header_cannot_smuggle_another),
    TEST_TIMES(a_request_can_refuse_the_proxy, 2),
    TEST(an_answer_in_pieces_arrives_whole_and_ends_once),
    TEST(a_stream_arrives_whole_and_other_answers_are_collected),
    TEST(a_closed_connection_is_eof),
    TEST(a_proxy_that_refuses_a_tunnel_is_quoted),
    TEST(slow_clients_hold_nobody_else_up),
    TEST(a_port_belongs_to_one_server),
    TEST(plain_http_on_a_tls_url_is_named),
    GROUP("tls"),
    TEST_EACH(a_server_is_verified, tls_cases),
};

int main(void)
{
    return suite_run("http", tests, COUNT(tests));
}
