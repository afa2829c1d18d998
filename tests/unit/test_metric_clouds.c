/* The metric servers of Amazon and Google, played by a stand-in: credentials, and what is asked. */
#include <check.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/base/json.h"
#include "adapters/http/server.h"
#include "adapters/metrics/providers/aws_profile.h"
#include "tests/support/stand_in.h"
#include "tests/support/suite.h"

#define RESULTS(members)                                                                           \
    "<?xml version=\"1.0\"?>\n<GetMetricDataResponse xmlns=\"x\">\n <GetMetricDataResult>"         \
    "<MetricDataResults>" members "</MetricDataResults></GetMetricDataResult>"                     \
    "</GetMetricDataResponse>"
/* ---- CloudWatch ---- */

/* libcurl signs, and says for whom and what; whether Amazon would agree is for tests/sources to
 * say. */
static void is_signed_by(size_t index, const char *id, const char *token)
{
    const char *headers = heard[index].headers;

    ck_assert_uint_gt(heard_count, index);
    ck_assert_msg(strstr(headers, arena_printf(arena, "Credential=%s/", id)) != NULL, "%s",
                  headers);
    ck_assert_ptr_nonnull(strstr(headers, "/eu-west-1/monitoring/aws4_request, "));
    ck_assert_ptr_nonnull(
        strstr(headers, token ? "host;x-amz-date;x-amz-security-token, " : "host;x-amz-date, "));
    if (token)
        ck_assert_ptr_nonnull(
            strstr(headers, arena_printf(arena, "X-Amz-Security-Token: %s\n", token)));
}

#define CLOUDWATCH_QUERY                                                                           \
    "[{\"id\":\"e1\",\"expression\":\"m1 / "                                                       \
    "2\"},{\"Id\":\"m1\",\"ReturnData\":false,\"MetricStat\":{"                                    \
    "\"Metric\":{\"Namespace\":\"Web\",\"MetricName\":\"n\",\"Dimensions\":[{\"Name\":\"app\","    \
    "\"Value\":"                                                                                   \
    "\"x\"}]},\"Period\":60,\"Stat\":\"Sum\"}}]"
#define MEMBER "MetricDataQueries.member."
#define CLOUDWATCH_FORM                                                                            \
    "Action=GetMetricData&EndTime=2026-01-02T03%3A04%3A05Z&MaxDatapoints=500&" MEMBER              \
    "1.Expression=m1+%2F+2&" MEMBER "1.Id=e1&" MEMBER "2.Id=m1&" MEMBER                            \
    "2.MetricStat.Metric.Dimensions.member.1.Name=app&" MEMBER                                     \
    "2.MetricStat.Metric.Dimensions.member.1.Value=x&" MEMBER                                      \
    "2.MetricStat.Metric.MetricName=n&" MEMBER "2.MetricStat.Metric.Namespace=Web&" MEMBER         \
    "2.MetricStat.Period=60&" MEMBER "2.MetricStat.Stat=Sum&" MEMBER                               \
    "2.ReturnData=false&StartTime=2026-01-02T02%3A54%3A05Z&Version=2010-08-01"

START_TEST(cloudwatch_is_asked_with_a_signature)
{
    static const struct metric_secret pair[] = {{"AWS_ACCESS_KEY_ID", "id"},
                                                {"AWS_SECRET_ACCESS_KEY", "sec"}};
    char *environment[] = {arena_strdup(arena, "AWS_ACCESS_KEY_ID=env"),
                           arena_strdup(arena, "AWS_SECRET_ACCESS_KEY=sec2"),
                           arena_strdup(arena, "AWS_SESSION_TOKEN=tok"), NULL};
    struct metric_provider_spec spec = {.type = "cloudwatch",
                                        .address = arena_printf(arena, "%s/", address),
                                        .region = "eu-west-1",
                                        .interval = "1m",
                                        .environment = environment,
                                        .has_secret = true,
                                        .secret = pair,
                                        .secret_count = 2};

    now_ms = 1767323045000;
    will_say(200, RESULTS("<member><Id>e1</Id><Timestamps><member>2026-01-02T03:01:00Z"
                          "</member><member>2026-01-02T03:00:00Z</member></Timestamps><Values>"
                          "<member>2.5</member><member>9</member></Values></member>"));
    ck_assert_str_eq(ask(&spec, CLOUDWATCH_QUERY), "2.5");
    ck_assert_str_eq(heard[0].line, "POST /");
    ck_assert_str_eq(heard[0].body, CLOUDWATCH_FORM);
    is_signed_by(0, "id", NULL);
    spec.secret_count = 0;
    ck_assert_str_eq(ask(&spec, CLOUDWATCH_QUERY), "2.5");
    is_signed_by(1, "env", "tok");
    will_say(403, "<ErrorResponse><Error><Type>Sender</Type><Code>AccessDenied</Code><Message>not "
                  "you</Message></Error></ErrorResponse>");
    ck_assert_str_eq(ask(&spec, "[]"), "error requesting cloudwatch: AccessDenied: not you");
    ck_assert_ptr_nonnull(strstr(ask(&spec, "x"), "error unmarshaling query: "));
    environment[2] = arena_strdup(arena, "AWS_SESSION_TOKEN=long-token");
    will_say(403, "x-amz-security-token:long-token, long-token");
    ck_assert_str_eq(ask(&spec, "[]"), "error requesting cloudwatch: status 403: "
                                       "x-amz-security-token:(secret), (secret)");
    spec.environment = NULL; /* nobody is asked for credentials then */
    will_say(200, "");
    ck_assert_ptr_nonnull(strstr(ask(&spec, "[]"), "no credentials"));
    ck_assert_uint_eq(heard_count, 0);
    spec.region = "x.example/#";
    ck_assert_str_eq(ask(&spec, "[]"), "x.example/# is not an AWS region");
}
END_TEST

/* A file with a token, as the kubelet writes it. */
static const char *token_file(void)
{
    char *path = arena_strdup(arena, "/tmp/coalmine-token-XXXXXX");
    int fd = mkstemp(path);

    ck_assert(fd >= 0 && write(fd, "j.w.t\n", 6) == 6);
    close(fd);
    return path;
}

START_TEST(cloudwatch_takes_the_identity_of_a_service_account)
{
    const char *path = token_file();
    char *environment[] = {
        arena_printf(arena, "AWS_WEB_IDENTITY_TOKEN_FILE=%s", path),
        arena_strdup(arena, "AWS_ROLE_ARN=arn:r"),
        arena_printf(arena, "AWS_ENDPOINT_URL_STS=%s/sts", address),
        NULL,
    };
    struct metric_provider_spec spec = {.type = "cloudwatch",
                                        .address = arena_printf(arena, "%s/", address),
                                        .region = "eu-west-1",
                                        .interval = "1m",
                                        .environment = environment};

    now_ms = 1767323045000;
    will_say(200,
             "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"
             "<AccessKeyId>role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>"
             "t</SessionToken></Credentials></AssumeRoleWithWebIdentityResult>"
             "</AssumeRoleWithWebIdentityResponse>");
    replies[1] =
        (struct reply){200, RESULTS("<member><Values><member>4</member></Values></member>"), NULL};
    reply_count = 2;
    ck_assert_str_eq(ask(&spec, "[]"), "4");
    heard_is(0, "POST /sts", "Content-Type: application/x-www-form-urlencoded; charset=utf-8\n",
             "Action=AssumeRoleWithWebIdentity&RoleArn=arn%3Ar&RoleSessionName=coalmine&Version="
             "2011-06-15&WebIdentityToken=j.w.t");
    is_signed_by(1, "role", "t");

    environment[0] = arena_printf(arena, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=%s", path);
    environment[1] = arena_printf(arena, "AWS_CONTAINER_CREDENTIALS_FULL_URI=%s/agent", address);
    replies[0].body = "{\"AccessKeyId\":\"role\",\"SecretAccessKey\":\"s\",\"Token\":\"t\"}";
    heard_count = 0;
    ck_assert_str_eq(ask(&spec, "[]"), "4");
    heard_is(0, "GET /agent", "Authorization: j.w.t\n", "");
    is_signed_by(1, "role", "t");
    unlink(path);
}
END_TEST

/* ---- Google Cloud Monitoring ---- */

/* A service-account key as Google makes them, whose tokens come from the stand-in. */
static const char *service_account(EVP_PKEY *pkey)
{
    BIO *bio = BIO_new(BIO_s_mem());
    cJSON *key = cJSON_CreateObject();
    char *pem, *text;
    long len;

    ck_assert_int_eq(PEM_write_bio_PrivateKey(bio, pkey, NULL, NULL, 0, NULL, NULL), 1);
    len = BIO_get_mem_data(bio, &pem);
    json_set_str(key, "type", "service_account");
    json_set_str(key, "project_id", "of-the-key");
    json_set_str(key, "private_key_id", "k1");
    json_set_str(key, "private_key", arena_strndup(arena, pem, (size_t)len));
    json_set_str(key, "client_email", "me@p.iam");
    json_set_str(key, "token_uri", arena_printf(arena, "%s/token", address));
    text = json_print(key);
    pem = arena_strdup(arena, text);
    free(text);
    json_free(key);
    BIO_free(bio);
    return pem;
}

/* Base64 of URLs; returns the length. */
static size_t unpack(const char *text, size_t len, unsigned char *out)
{
    char *plain = arena_printf(arena, "%.*s%s", (int)len, text, &"==="[(len + 3) % 4]);
    size_t padding = (4 - len % 4) % 4;

    for (char *c = plain; *c; c++)
        *c = (char)(*c == '-' ? '+' : *c == '_' ? '/' : *c);
    plain[len + padding] = '\0';
    return (size_t)EVP_DecodeBlock(out, (unsigned char *)plain, (int)(len + padding)) - padding;
}

/* The claim is the one wanted, and signed with the key. */
static void assertion_is(EVP_PKEY *pkey, const char *jwt, const char *claim)
{
    const char *dot = strchr(jwt, '.'), *end = strrchr(jwt, '.');
    unsigned char text[2048] = {0}, code[512];
    EVP_MD_CTX *ctx = EVP_MD_CTX_new();
    size_t len = unpack(end + 1, strlen(end + 1), code);

    ck_assert_int_eq(EVP_DigestVerifyInit(ctx, NULL, EVP_sha256(), NULL, pkey), 1);
    ck_assert_int_eq(
        EVP_DigestVerify(ctx, code, len, (const unsigned char *)jwt, (size_t)(end - jwt)), 1);
    EVP_MD_CTX_free(ctx);
    text[unpack(jwt, (size_t)(dot - jwt), text)] = '\0';
    ck_assert_str_eq((char *)text, "{\"alg\":\"RS256\",\"typ\":\"JWT\",\"kid\":\"k1\"}");
    text[unpack(dot + 1, (size_t)(end - dot - 1), text)] = '\0';
    ck_assert_str_eq((char *)text, claim);
}

#define GOOGLE_VALUE(typed) "{\"timeSeriesData\":[{\"pointData\":[{\"values\":[{" typed "}]}]}]}"
#define GRANT "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer"

START_TEST(google_is_asked_with_a_token_for_the_key)
{
    EVP_PKEY *pkey = EVP_RSA_gen(2048);
    const struct metric_secret pair[] = {{"project", "p 1"},
                                         {"serviceAccountKey", service_account(pkey)}};
    struct metric_provider_spec spec = {.type = "stackdriver",
                                        .address = address,
                                        .has_secret = true,
                                        .secret = pair,
                                        .secret_count = 2};

    now_ms = 1767323045000;
    will_say(200, "{\"access_token\":\"t0k\",\"expires_in\":3599}");
    replies[1] = (struct reply){200, "{\"timeSeriesData\":[],\"nextPageToken\":\"n\"}", NULL};
    replies[2] = (struct reply){200, GOOGLE_VALUE("\"doubleValue\":2.5"), NULL};
    reply_count = 3;
    ck_assert_str_eq(ask(&spec, "fetch \"x\""), "2.5");
    ck_assert_str_eq(heard[0].line, "POST /token");
    ck_assert_str_eq(heard[0].headers, "Content-Type: application/x-www-form-urlencoded\n");
    ck_assert_int_eq(strncmp(heard[0].body, "assertion=", 10), 0);
    *strchr(heard[0].body, '&') = '\0';
    ck_assert_str_eq(heard[0].body + strlen(heard[0].body) + 1, GRANT);
    assertion_is(pkey, heard[0].body + 10,
                 arena_printf(arena,
                              "{\"iss\":\"me@p.iam\",\"scope\":\"https://www.googleapis.com/auth/"
                              "monitoring.read\",\"aud\":\"%s/token\",\"iat\":1767323045,\"exp\":"
                              "1767326645}",
                              address));
    heard_is(1, "POST /v3/projects/p 1/timeSeries:query",
             "Authorization: Bearer t0k\nContent-Type: application/json\n",
             "{\"query\":\"fetch \\\"x\\\"\"}");
    ck_assert_str_eq(heard[2].body, "{\"query\":\"fetch \\\"x\\\"\",\"pageToken\":\"n\"}");

    replies[1].body = GOOGLE_VALUE("\"int64Value\":\"12\"");
    heard_count = 0;
    ck_assert_str_eq(ask(&spec, "q"), "12");
    replies[1].body = "{\"timeSeriesData\":[{\"pointData\":[]}]}";
    heard_count = 0;
    ck_assert_ptr_nonnull(strstr(ask(&spec, "q"), "no values found"));
    replies[1] = (struct reply){403, "{\"error\":{\"code\":403,\"message\":\"not you\"}}", NULL};
    heard_count = 0;
    ck_assert_str_eq(ask(&spec, "q"), "error requesting stackdriver: 403: not you");
    spec.secret_count = 1; /* no key, and an environment that names nobody to ask */
    heard_count = 0;
    ck_assert_ptr_nonnull(strstr(ask(&spec, "q"), "no credentials"));
    ck_assert_uint_eq(heard_count, 0);
    EVP_PKEY_free(pkey);
}
END_TEST

START_TEST(google_is_asked_as_the_machine_where_the_environment_says_who)
{
    char *environment[] = {
        arena_printf(arena, "GCE_METADATA_HOST=%s", address + strlen("http://")),
        arena_printf(arena, "CLOUDSDK_API_ENDPOINT_OVERRIDES_MONITORING=%s/", address),
        arena_strdup(arena, "GOOGLE_CLOUD_PROJECT=p"), NULL};
    struct metric_provider_spec spec = {.type = "stackdriver",
                                        .address = "http://127.0.0.1:1", /* gets no token of ours */
                                        .environment = environment};

    will_say(200, "{\"access_token\":\"t0k\"}");
    replies[1] = (struct reply){200, GOOGLE_VALUE("\"doubleValue\":1"), NULL};
    reply_count = 2;
    ck_assert_str_eq(ask(&spec, "q"), "1");
    ck_assert_str_eq(heard[0].line,
                     "GET /computeMetadata/v1/instance/service-accounts/default/token");
    heard_is(1, "POST /v3/projects/p/timeSeries:query",
             "Authorization: Bearer t0k\nContent-Type: application/json\n", "{\"query\":\"q\"}");
    replies[1].body = "{\"partialErrors\":[{\"code\":14,\"message\":\"a zone is away\"}]}";
    heard_count = 0;
    ck_assert_str_eq(ask(&spec, "q"),
                     "only a part of the data was read, which decides nothing: a zone is away");
}
END_TEST

static const char *prometheus_value = "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\","
                                      "\"result\":[{\"metric\":{},\"value\":[1,\"3\"]}]}}";

START_TEST(google_is_asked_in_promql_with_a_token_that_renews_itself)
{
    EVP_PKEY *pkey = EVP_RSA_gen(2048);
    const struct metric_secret key = {"serviceAccountKey", service_account(pkey)};
    struct token_store *tokens = tokens_new();
    struct metric_provider_spec spec = {
        .type = "prometheus",
        .address = arena_printf(arena, "%s/v1/projects/p/location/global/prometheus", address),
        .tokens = tokens,
        .has_secret = true,
        .secret = &key,
        .secret_count = 1};

    now_ms = 1767323045000;
    will_say(200, "{\"access_token\":\"t0k\",\"expires_in\":3599}");
    replies[1] = replies[2] = (struct reply){200, prometheus_value, NULL};
    replies[3] = (struct reply){200, "{\"access_token\":\"new\",\"expires_in\":3599}", NULL};
    replies[4] = (struct reply){200, prometheus_value, NULL};
    reply_count = 5;
    ck_assert_str_eq(ask(&spec, "up"), "3");
    heard_is(1, "GET /v1/projects/p/location/global/prometheus/api/v1/query",
             "Authorization: Bearer t0k\n", "");
    ck_assert_str_eq(ask(&spec, "up"), "3"); /* with the same token */
    now_ms += 3600000;
    ck_assert_str_eq(ask(&spec, "up"), "3");
    ck_assert_uint_eq(heard_count, 5);
    ck_assert_str_eq(heard[4].headers, "Authorization: Bearer new\n");
    tokens_free(tokens);
    EVP_PKEY_free(pkey);
}
END_TEST

static const struct {
    const char *region, *url;
} amazons[] = {
    {"eu-west-1", "https://monitoring.eu-west-1.amazonaws.com/"},
    {"us-gov-west-1", "https://monitoring.us-gov-west-1.amazonaws.com/"},
    {"cn-north-1", "https://monitoring.cn-north-1.amazonaws.com.cn/"},
    {"eusc-de-east-1", "https://monitoring.eusc-de-east-1.amazonaws.eu/"},
    {"us-iso-east-1", "https://monitoring.us-iso-east-1.c2s.ic.gov/"},
    {"us-isob-east-1", "https://monitoring.us-isob-east-1.sc2s.sgov.gov/"},
};

/* Requests are made here, and never sent. */
START_TEST(each_of_amazons_clouds_has_its_address)
{
    struct metric_provider_spec spec = {
        .type = "cloudwatch", .region = amazons[_i].region, .interval = "1m"};
    struct http_request req;
    const char *why = NULL;

    ck_assert_int_eq(metric_provider_request(metric_provider_new(arena, &spec, &why), "[]", 0,
                                             arena, &req, &why),
                     0);
    ck_assert_str_eq(req.url, amazons[_i].url);
}
END_TEST

/* ---- tokens are kept ---- */

#define GIVEN(action, expiration)                                                                  \
    "<" action "Response><" action "Result><Credentials><AccessKeyId>role</AccessKeyId>"           \
    "<SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>" expiration    \
    "</Expiration></Credentials></" action "Result></" action "Response>"

#define FOUR RESULTS("<member><Values><member>4</member></Values></member>")

START_TEST(a_token_is_kept_until_it_expires_or_is_refused)
{
    const char *path = token_file();
    char *environment[] = {
        arena_printf(arena, "AWS_WEB_IDENTITY_TOKEN_FILE=%s", path),
        arena_strdup(arena, "AWS_ROLE_ARN=arn:r"),
        arena_printf(arena, "AWS_ENDPOINT_URL_STS=%s/sts", address),
        NULL,
    };
    struct metric_provider_spec spec = {.type = "cloudwatch",
                                        .address = arena_printf(arena, "%s/", address),
                                        .region = "eu-west-1",
                                        .interval = "1m",
                                        .environment = environment,
                                        .tokens = tokens_new()};

    now_ms = 1767323045000; /* 03:04:05 */
    will_say(200, GIVEN("AssumeRoleWithWebIdentity", "2026-01-02T04:04:05Z"));
    replies[1] = (struct reply){200, FOUR, NULL};
    reply_count = 2;
    ck_assert_str_eq(ask(&spec, "[]"), "4");
    ck_assert_str_eq(ask(&spec, "[]"), "4");
    ck_assert_uint_eq(heard_count, 3);
    is_signed_by(2, "role", "t");
    now_ms += 3590 * 1000; /* too little of it is left */
    heard_count = 0;
    ck_assert_str_eq(ask(&spec, "[]"), "4");
    ck_assert_str_eq(heard[0].line, "POST /sts");

    now_ms = 1767323045000;
    will_say(403, "<ErrorResponse><Error><Code>ExpiredToken</Code></Error></ErrorResponse>");
    ck_assert_str_eq(ask(&spec, "[]"), "error requesting cloudwatch: ExpiredToken: ");
    ck_assert_str_eq(heard[0].line, "POST /");
    will_say(200, GIVEN("AssumeRoleWithWebIdentity", "2026-01-02T04:04:05Z"));
    replies[1] = (struct reply){200, FOUR, NULL};
    reply_count = 2;
    ck_assert_str_eq(ask(&spec, "[]"), "4");
    ck_assert_str_eq(heard[0].line, "POST /sts");
    tokens_free(spec.tokens);
    unlink(path);
}
END_TEST

START_TEST(a_token_of_google_is_kept)
{
    char *environment[] = {
        arena_printf(arena, "GCE_METADATA_HOST=%s", address + strlen("http://")),
        arena_printf(arena, "CLOUDSDK_API_ENDPOINT_OVERRIDES_MONITORING=%s", address), NULL};
    struct metric_provider_spec spec = {
        .type = "stackdriver", .environment = environment, .tokens = tokens_new()};

    now_ms = 1767323045000;
    will_say(200, "{\"access_token\":\"t0k\",\"expires_in\":600}");
    replies[1] = (struct reply){200, GOOGLE_VALUE("\"doubleValue\":1"), NULL};
    reply_count = 2;
    ck_assert_str_eq(ask(&spec, "q"), "1");
    ck_assert_str_eq(ask(&spec, "q"), "1");
    ck_assert_uint_eq(heard_count, 3);
    now_ms += 541 * 1000;
    heard_count = 0;
    ck_assert_str_eq(ask(&spec, "q"), "1");
    ck_assert_uint_eq(heard_count, 2);
    tokens_free(spec.tokens);
}
END_TEST

/* The store holds so many; the one that ends first makes room. */
START_TEST(a_store_of_tokens_is_bounded)
{
    struct token_store *s = tokens_new();
    struct cloud_token t = {"id", NULL, "tok", 0}, got;

    for (int i = 0; i < 1000; i++) {
        t.until_ms = 1000000 + i;
        tokens_put(s, arena_printf(arena, "%d", i), &t);
    }
    ck_assert(!tokens_find(s, "900", 0, arena, &got));
    ck_assert(tokens_find(s, "999", 0, arena, &got));
    ck_assert_str_eq(got.token, "tok");
    ck_assert_ptr_null(got.secret);
    ck_assert_int_eq(got.until_ms, 1000999);
    tokens_free(s);
}
END_TEST

/* ---- shared files ---- */

static const char *file_with(const char *text)
{
    char *path = arena_strdup(arena, "/tmp/coalmine-aws-XXXXXX");
    int fd = mkstemp(path);
    size_t len = strlen(text);

    ck_assert(fd >= 0 && write(fd, text, len) == (ssize_t)len);
    close(fd);
    return path;
}

static const char keys_file[] = "# mine\n"
                                "[default]\r\n"
                                "aws_access_key_id = mine\r\n"
                                "aws_secret_access_key=s1\r\n"
                                "[ci]\n"
                                "aws_access_key_id=robot\n"
                                "aws_secret_access_key=s2\n"
                                "aws_session_token=t2\n",
                  config_file[] = "[default]\n"
                                  "region = us-east-1\n"
                                  "aws_access_key_id = not-this-one\n"
                                  "s3 =\n"
                                  "  role_arn = nested\n"
                                  "[profile deploy]\n"
                                  "role_arn = arn:d\n"
                                  "source_profile = ci\n"
                                  "[profile own]\n"
                                  "credential_process = /bin/keys\n"
                                  "[profile empty]\n"
                                  "region = x\n";

static const struct {
    const char *profile, *id, *token, *error;
} profiles[] = {
    {"", "mine", NULL, NULL},
    {"ci", "robot", "t2", NULL},
    {"deploy", "role", "t", NULL},
    {"own", NULL, NULL,
     "profile own gets its credentials from credential_process, which is not supported"},
    {"empty", NULL, NULL, "no shared file has keys for profile empty"},
    {"nobody", NULL, NULL, "no shared file has keys for profile nobody"},
};

START_TEST(cloudwatch_takes_the_keys_of_a_profile)
{
    const char *keys = file_with(keys_file), *config = file_with(config_file);
    char *environment[] = {
        arena_printf(arena, "AWS_SHARED_CREDENTIALS_FILE=%s", keys),
        arena_printf(arena, "AWS_CONFIG_FILE=%s", config),
        arena_printf(arena, "AWS_ENDPOINT_URL_STS=%s/sts", address),
        arena_printf(arena, "AWS_PROFILE=%s", profiles[_i].profile),
        NULL,
    };
    struct metric_provider_spec spec = {.type = "cloudwatch",
                                        .address = arena_printf(arena, "%s/", address),
                                        .region = "eu-west-1",
                                        .interval = "1m",
                                        .environment = environment};
    bool assumes = profiles[_i].id && strcmp(profiles[_i].id, "role") == 0;
    const char *got;

    will_say(200, assumes ? GIVEN("AssumeRole", "2026-01-02T04:04:05Z") : FOUR);
    replies[1] = (struct reply){200, FOUR, NULL};
    reply_count = 2;
    got = ask(&spec, "[]");
    unlink(keys);
    unlink(config);
    if (profiles[_i].error) {
        ck_assert_str_eq(
            got, arena_printf(arena, "error requesting cloudwatch: %s", profiles[_i].error));
        ck_assert_uint_eq(heard_count, 0);
        return;
    }
    ck_assert_str_eq(got, "4");
    is_signed_by(assumes, profiles[_i].id, profiles[_i].token);
    if (assumes) {
        ck_assert_str_eq(heard[0].body, "Action=AssumeRole&RoleArn=arn%3Ad&RoleSessionName=coalmine"
                                        "&Version=2011-06-15");
        ck_assert_ptr_nonnull(strstr(heard[0].headers, "Credential=robot/"));
        ck_assert_ptr_nonnull(strstr(heard[0].headers, "/eu-west-1/sts/aws4_request"));
    }
}
END_TEST

/* The result that counts may begin on a later page. */
START_TEST(cloudwatch_turns_the_page)
{
    static const struct metric_secret pair[] = {{"AWS_ACCESS_KEY_ID", "id"},
                                                {"AWS_SECRET_ACCESS_KEY", "sec"}};
    struct metric_provider_spec spec = {.type = "cloudwatch",
                                        .address = arena_printf(arena, "%s/", address),
                                        .region = "eu-west-1",
                                        .interval = "1m",
                                        .secret = pair,
                                        .secret_count = 2};

    will_say(200, "<GetMetricDataResponse><GetMetricDataResult><NextToken>n2</NextToken>"
                  "<MetricDataResults><member><Id>a</Id><Values/></member></MetricDataResults>"
                  "</GetMetricDataResult></GetMetricDataResponse>");
    replies[1] = (struct reply){
        200, RESULTS("<member><Id>a</Id><Values><member>4</member></Values></member>"), NULL};
    reply_count = 2;
    ck_assert_str_eq(ask(&spec, "[]"), "4");
    ck_assert_ptr_null(strstr(heard[0].body, "NextToken"));
    ck_assert_ptr_nonnull(strstr(heard[1].body, "&NextToken=n2&"));
    reply_count = 1; /* for ever */
    heard_count = 0;
    ck_assert_ptr_nonnull(strstr(ask(&spec, "[]"), "the answer has too many pages"));
    ck_assert_uint_eq(heard_count, 10);
}
END_TEST

/* ---- the guard against link-local addresses ---- */

#define REFUSED "refused: a link-local or metadata address"

/* The stand-in's address on loopback stands for a link-local one. */
static void guard_the_stand_in(void)
{
    static const struct http_options options = {.reach = HTTP_REACH_NO_LINK_LOCAL,
                                                .refused = "127.0.0.1"};

    http_client_curl_free(http);
    http = http_client_curl_new_with(&options);
}

static const struct identity {
    const char *type, *variable, *store, *answer, *request;
} identities[] = {
    {"stackdriver", "GCE_METADATA_HOST=", "CLOUDSDK_API_ENDPOINT_OVERRIDES_MONITORING=",
     "{\"access_token\":\"t\"}", "GET /computeMetadata/v1/instance/service-accounts/default/token"},
    {"cloudwatch", "AWS_CONTAINER_CREDENTIALS_FULL_URI=http://",
     "AWS_ENDPOINT_URL=", "{\"AccessKeyId\":\"i\",\"SecretAccessKey\":\"s\"}", "GET /"},
};

static const char *ask_with_identity(const struct identity *i, const char *host)
{
    char *environment[] = {arena_printf(arena, "%s%s", i->variable, host),
                           arena_printf(arena, "%s%s", i->store, address),
                           arena_strdup(arena, "GOOGLE_CLOUD_PROJECT=p"), NULL};
    const struct metric_provider_spec spec = {.type = i->type,
                                              .address = address,
                                              .region = "eu-west-1",
                                              .interval = "1m",
                                              .environment = environment};

    return ask(&spec, "[]");
}

/* The query goes to the same server, for which a connection is open by then. */
START_TEST(the_own_identity_passes_the_guard_and_the_query_does_not)
{
    guard_the_stand_in();
    will_say(200, identities[_i].answer);
    ck_assert_ptr_nonnull(
        strstr(ask_with_identity(&identities[_i], address + strlen("http://")), REFUSED));
    ck_assert_uint_eq(heard_count, 1);
    ck_assert_str_eq(heard[0].line, identities[_i].request);
}
END_TEST

static void redirect_to_stand_in(void *ctx, struct server_call *c)
{
    (void)ctx;
    call_add_header(c, "Location", address);
    call_answer(c, 307, NULL, "", 0);
}

START_TEST(the_own_identity_is_not_fetched_behind_a_redirect)
{
    const struct server_options o = {.address = "127.0.0.1", .handler = redirect_to_stand_in};
    struct server *agent;
    const char *why;

    ck_assert_int_eq(server_start_thread(&o, &agent), 0);
    will_say(200, identities[_i].answer);
    why =
        ask_with_identity(&identities[_i], arena_printf(arena, "127.0.0.1:%u", server_port(agent)));
    ck_assert_msg(strstr(why, "status 307") != NULL, "%s", why);
    ck_assert_uint_eq(heard_count, 0);
    server_stop(agent);
}
END_TEST

START_TEST(a_secret_cannot_use_the_address_of_the_own_identity)
{
    EVP_PKEY *pkey = EVP_RSA_gen(2048);
    const struct metric_secret secret[] = {{"project", "p"},
                                           {"serviceAccountKey", service_account(pkey)}};
    char *environment[] = {arena_printf(arena, "GCE_METADATA_HOST=%s", address + strlen("http://")),
                           NULL};
    const struct metric_provider_spec spec = {.type = "stackdriver",
                                              .address = address,
                                              .environment = environment,
                                              .has_secret = true,
                                              .secret = secret,
                                              .secret_count = 2};

    guard_the_stand_in();
    will_say(200, "");
    ck_assert_ptr_nonnull(strstr(ask(&spec, "q"), REFUSED));
    ck_assert_uint_eq(heard_count, 0);
    EVP_PKEY_free(pkey);
}
END_TEST

static const struct test tests[] = {
    GROUP("clouds", .setup = stand_in_setup, .teardown = stand_in_teardown),
    TEST(cloudwatch_is_asked_with_a_signature),
    TEST(cloudwatch_takes_the_identity_of_a_service_account),
    TEST(google_is_asked_with_a_token_for_the_key),
    TEST(google_is_asked_as_the_machine_where_the_environment_says_who),
    TEST(google_is_asked_in_promql_with_a_token_that_renews_itself),
    TEST_EACH(each_of_amazons_clouds_has_its_address, amazons),
    TEST(a_token_is_kept_until_it_expires_or_is_refused),
    TEST(a_token_of_google_is_kept),
    TEST(a_store_of_tokens_is_bounded),
    TEST_EACH(cloudwatch_takes_the_keys_of_a_profile, profiles),
    TEST(cloudwatch_turns_the_page),
    TEST_EACH(the_own_identity_passes_the_guard_and_the_query_does_not, identities),
    TEST_EACH(the_own_identity_is_not_fetched_behind_a_redirect, identities),
    TEST(a_secret_cannot_use_the_address_of_the_own_identity),
};

int main(void)
{
    return suite_run("metric clouds", tests, COUNT(tests));
}
