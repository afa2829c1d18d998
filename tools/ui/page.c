/* The page: one file, sent with a policy that lets nothing else in. */
#include <stdlib.h>
#include <string.h>
#include <zstd.h>

#include "tools/ui/internal.h"

#define NONCE_MARK "COALMINE_NONCE"
#define KEY_MARK "COALMINE_KEY"

static const unsigned char page_bytes[] = {
#if __has_embed("ui/dist/index.html")
#embed "ui/dist/index.html" suffix(, )
#else
#embed "tools/ui/fallback.html" suffix(, )
#endif
    0};
static const char *const ui_page = (const char *)page_bytes;

static void add_policy(struct server_call *call, const char *nonce)
{
    struct strbuf policy = STRBUF_INIT;

    strbuf_addf(&policy,
                "default-src 'none'; script-src 'nonce-%s'; style-src 'nonce-%s'; img-src data: "
                "blob:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors "
                "'none'",
                nonce, nonce);
    call_add_header(call, "Content-Security-Policy", strbuf_str(&policy));
    call_add_header(call, "X-Frame-Options", "DENY");
    call_add_header(call, "X-Content-Type-Options", "nosniff");
    call_add_header(call, "Cache-Control", "no-store"); /* it may hold the key */
    strbuf_release(&policy);
}

/* Append the dashboard's HTML, with the nonce and the key in place of their placeholders. */
static void fill_in(struct strbuf *out, const char *page, const char *nonce, const char *key)
{
    const char *mark;

    while ((mark = strstr(page, "COALMINE_")) != NULL) {
        strbuf_add(out, page, (size_t)(mark - page));
        page = mark;
        if (strncmp(mark, NONCE_MARK, strlen(NONCE_MARK)) == 0) {
            strbuf_adds(out, nonce);
            page += strlen(NONCE_MARK);
        } else if (strncmp(mark, KEY_MARK, strlen(KEY_MARK)) == 0) {
            strbuf_adds(out, key);
            page += strlen(KEY_MARK);
        } else {
            strbuf_adds(out, "COALMINE_");
            page += strlen("COALMINE_");
        }
    }
    strbuf_adds(out, page);
}

static bool accepts_zstd(const struct server_call *call)
{
    const char *codings = call_header(call, "Accept-Encoding");
    const char *zstd = codings ? strstr(codings, "zstd") : NULL;

    return zstd && strcspn(zstd, ",") == strlen("zstd"); /* a weight behind it may say no */
}

static void send_page(struct server_call *call, const struct strbuf *page)
{
    static const char type[] = "text/html; charset=utf-8";
    char *packed = accepts_zstd(call) ? malloc(page->len) : NULL;
    size_t len = packed ? ZSTD_compress(packed, page->len, page->data, page->len, 1) : 0;

    if (packed && !ZSTD_isError(len)) {
        call_add_header(call, "Content-Encoding", "zstd");
        call_answer(call, 200, type, packed, len);
    } else {
        call_answer(call, 200, type, strbuf_str(page), page->len);
    }
    free(packed);
}

bool ui_has_page(void)
{
    return strstr(ui_page, "<script") != NULL;
}

void page_answer(struct ui *ui, struct server_call *call)
{
    struct strbuf page = STRBUF_INIT;
    char nonce[UI_KEY_SIZE];

    ui_make_key(loop_clock(ui->o.loop), nonce);
    fill_in(&page, ui_page, nonce, ui->o.key_in_page ? ui->o.key : "");
    add_policy(call, nonce);
    send_page(call, &page);
    strbuf_release(&page);
}
