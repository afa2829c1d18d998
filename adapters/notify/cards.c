#include "adapters/notify/cards.h"

#include <string.h>

#include "adapters/base/gotext.h"

static void add_string(struct strbuf *b, const char *before, const char *s)
{
    strbuf_adds(b, before);
    go_json_string(b, s ? s : "");
}

/*
 * Append `before`, and then `text` as a JSON string. Escape < > & as HTML does, because Slack and
 * Google Chat read them as markup.
 */
static void add_escaped(struct strbuf *b, const char *before, const char *text)
{
    struct strbuf html = STRBUF_INIT;

    for (const char *c = text ? text : ""; *c; c++) {
        if (*c == '<' || *c == '>' || *c == '&')
            strbuf_adds(&html, *c == '<' ? "&lt;" : *c == '>' ? "&gt;" : "&amp;");
        else
            strbuf_addc(&html, *c);
    }
    add_string(b, before, strbuf_str(&html));
    strbuf_release(&html);
}

/* Append `before`, and then "workload.namespace" as a JSON string. */
static void add_subject(struct strbuf *b, const char *before, const struct notify_message *m)
{
    struct strbuf subject = STRBUF_INIT;

    strbuf_addf(&subject, "%s.%s", m->workload, m->name_space);
    add_string(b, before, strbuf_str(&subject));
    strbuf_release(&subject);
}

typedef void text_writer(struct strbuf *b, const char *before, const char *text);

/* Append "workload.namespace: text" for a phone's notification, which cannot show a card. */
static void add_preview(struct strbuf *b, const char *before, const struct notify_message *m,
                        text_writer *add_text)
{
    struct strbuf preview = STRBUF_INIT;

    strbuf_addf(&preview, "%s.%s: %s", m->workload, m->name_space, m->text ? m->text : "");
    add_text(b, before, strbuf_str(&preview));
    strbuf_release(&preview);
}

static bool is_severity(const struct notify_message *m, const char *severity)
{
    return m->severity && strcmp(m->severity, severity) == 0;
}

static bool is_error(const struct notify_message *m)
{
    return is_severity(m, "error");
}

/* ---- Slack, and the chats that take its format ---- */

/* Append a field with all links on one line: <URL|TITLE> if `angled`, or else [TITLE](URL). */
static void add_links(struct strbuf *b, const struct notify_message *m, bool angled)
{
    struct strbuf line = STRBUF_INIT;

    if (m->link_count == 0)
        return;
    for (size_t i = 0; i < m->link_count; i++) {
        const struct notify_link *l = &m->links[i];

        strbuf_adds(&line, i ? " · " : "");
        if (angled)
            strbuf_addf(&line, "<%s|%s>", l->url, l->title);
        else
            strbuf_addf(&line, "[%s](%s)", l->title, l->url);
    }
    add_string(b, m->field_count ? ",{\"title\":\"\",\"value\":" : "{\"title\":\"\",\"value\":",
               strbuf_str(&line));
    strbuf_adds(b, ",\"short\":false}");
    strbuf_release(&line);
}

struct colors {
    const char *info, *warn, *error;
};
static const struct colors slack_colors = {"good", "warning", "danger"};

/*
 * Choose the color for the message's severity. Flagger gives a warning the color of good news,
 * although it may announce a rollback. `t->outdated` keeps that behaviour.
 */
static const char *color_of(const struct notify_target *t, const struct notify_message *m,
                            const struct colors *colors)
{
    if (is_error(m))
        return colors->error;
    return is_severity(m, "warn") && !t->outdated ? colors->warn : colors->info;
}

/*
 * Write a message in Slack's format:
 * {"channel":"ops","username":"flagger",…,"attachments":[{"color":"good",
 *  "author_name":"podinfo.test","text":"…","fields":[{"title":"Target","value":"…"}]}]}
 */
static void slack_body(const struct notify_target *t, const struct notify_message *m,
                       const struct colors *colors, bool angled, struct strbuf *b)
{
    text_writer *add_text = angled && !t->as_it_is ? add_escaped : add_string;

    add_string(b, "{\"channel\":", t->channel);
    add_string(b, ",\"username\":", t->username);
    strbuf_adds(b, ",\"icon_url\":\"\",\"icon_emoji\":\":rocket:\",\"attachments\":[{");
    add_string(b, "\"color\":", color_of(t, m, colors));
    add_subject(b, ",\"author_name\":", m);
    add_text(b, ",\"text\":", m->text);
    if (angled && !t->outdated)
        add_preview(b, ",\"fallback\":", m, add_text);
    strbuf_adds(b, m->link_count ? ",\"mrkdwn_in\":[\"text\",\"fields\"],\"fields\":["
                                 : ",\"mrkdwn_in\":[\"text\"],\"fields\":[");
    for (size_t i = 0; i < m->field_count; i++) {
        add_text(b, i ? ",{\"title\":" : "{\"title\":", m->fields[i].name);
        add_text(b, ",\"value\":", m->fields[i].value);
        strbuf_adds(b, ",\"short\":false}");
    }
    add_links(b, m, angled);
    strbuf_adds(b, "]}]}");
}

void card_slack(const struct notify_target *t, const struct notify_message *m, struct strbuf *out)
{
    slack_body(t, m, &slack_colors, true, out);
}

void card_discord(const struct notify_target *t, const struct notify_message *m, struct strbuf *out)
{
    slack_body(t, m, &slack_colors, false, out);
}

void card_rocket(const struct notify_target *t, const struct notify_message *m, struct strbuf *out)
{
    slack_body(t, m, &(struct colors){"#0076D7", "#DAA038", "#FF0000"}, false, out);
}

/* ---- Microsoft Teams ---- */

/*
 * Append each field of the message as {KEY:NAME,"value":VALUE}. KEY is `first`, which is "name" in
 * a Teams connector card and "title" in an Adaptive Card.
 */
static void add_facts(struct strbuf *b, const struct notify_message *m, const char *first)
{
    for (size_t i = 0; i < m->field_count; i++) {
        strbuf_addf(b, "%s{\"%s\":", i ? "," : "", first);
        add_string(b, "", m->fields[i].name);
        add_string(b, ",\"value\":", m->fields[i].value);
        strbuf_addc(b, '}');
    }
}

/*
 * Write a message as the card of the old Teams connectors:
 * {"@type":"MessageCard",…,"summary":"podinfo.test",
 *  "sections":[{"activityTitle":"…","facts":[{"name":"Target","value":"…"}]}]}
 */
static void connector_card(const struct notify_message *m, struct strbuf *b)
{
    strbuf_adds(b, "{\"@type\":\"MessageCard\",\"@context\":\"http://schema.org/extensions\"");
    add_string(b, ",\"themeColor\":", is_error(m) ? "FF0000" : "0076D7");
    add_subject(b, ",\"summary\":", m);
    add_string(b, ",\"sections\":[{\"activityTitle\":", m->text);
    add_subject(b, ",\"activitySubtitle\":", m);
    strbuf_adds(b, ",\"facts\":[");
    add_facts(b, m, "name");
    strbuf_adds(b, "]}]");
    for (size_t i = 0; i < m->link_count; i++) {
        strbuf_adds(b, i ? "," : ",\"potentialAction\":[");
        add_string(b, "{\"@type\":\"OpenUri\",\"name\":", m->links[i].title);
        add_string(b, ",\"targets\":[{\"os\":\"default\",\"uri\":", m->links[i].url);
        strbuf_adds(b, "}]}");
    }
    strbuf_adds(b, m->link_count ? "]}" : "}");
}

/*
 * Write a message as an Adaptive Card:
 * {"type":"message","attachments":[{…,"content":{"type":"AdaptiveCard",…,
 *  "body":[{"type":"TextBlock","text":"…"},…]}}]}
 */
static void adaptive_card(const struct notify_message *m, struct strbuf *b)
{
    strbuf_adds(b, "{\"type\":\"message\",\"attachments\":[{\"contentType\":"
                   "\"application/vnd.microsoft.card.adaptive\",\"content\":{\"$schema\":"
                   "\"http://adaptivecards.io/schemas/adaptive-card.json\",\"type\":"
                   "\"AdaptiveCard\",\"version\":\"1.4\",\"body\":[");
    add_string(b, "{\"type\":\"TextBlock\",\"text\":", m->text);
    strbuf_addf(b, ",\"size\":\"Medium\",\"weight\":\"Bolder\",\"wrap\":true,\"color\":\"%s\"}",
                is_error(m)              ? "Attention"
                : is_severity(m, "warn") ? "Warning"
                                         : "Default");
    add_subject(b, ",{\"type\":\"TextBlock\",\"text\":", m);
    strbuf_adds(b, ",\"isSubtle\":true,\"spacing\":\"None\",\"wrap\":true}");
    if (m->field_count > 0) {
        strbuf_adds(b, ",{\"type\":\"FactSet\",\"facts\":[");
        add_facts(b, m, "title");
        strbuf_adds(b, "]}");
    }
    strbuf_adds(b, "]");
    for (size_t i = 0; i < m->link_count; i++) {
        strbuf_adds(b, i ? "," : ",\"actions\":[");
        add_string(b, "{\"type\":\"Action.OpenUrl\",\"title\":", m->links[i].title);
        add_string(b, ",\"url\":", m->links[i].url);
        strbuf_addc(b, '}');
    }
    strbuf_adds(b, m->link_count ? "]}}]}" : "}}]}");
}

/*
 * Write a Teams message: an Adaptive Card for Power Automate unless `t->outdated` is set, and
 * otherwise a connector card. Power Automate's addresses have the form
 * https://HOST/…/workflows/ID/triggers/…, on any host.
 */
void card_msteams(const struct notify_target *t, const struct notify_message *m, struct strbuf *out)
{
    if (!t->outdated && strstr(t->address, "/workflows/"))
        adaptive_card(m, out);
    else
        connector_card(m, out);
}

/* ---- Google Chat ---- */

static void add_widget(struct strbuf *b, const char *name, const char *text)
{
    struct strbuf html = STRBUF_INIT;

    if (name)
        strbuf_addf(&html, "%s<br>", name);
    strbuf_addf(&html, "<font color=#848484><strong>%s</strong></font>", text ? text : "");
    add_string(b, "{\"widgets\":[{\"textParagraph\":{\"text\":", strbuf_str(&html));
    strbuf_adds(b, "}}]}");
    strbuf_release(&html);
}

static void first_card(const struct notify_message *m, struct strbuf *b)
{
    strbuf_adds(b, "{\"cards\":[{\"header\":{\"title\":\"Flagger\"");
    add_subject(b, ",\"subtitle\":", m);
    strbuf_adds(b, ",\"imageUrl\":\"https://flagger.app/favicon.png\"},\"sections\":[");
    add_widget(b, NULL, m->text);
    for (size_t i = 0; i < m->field_count; i++) {
        strbuf_addc(b, ',');
        add_widget(b, m->fields[i].name ? m->fields[i].name : "", m->fields[i].value);
    }
    strbuf_adds(b, "]}]}");
}

static void second_card(const struct notify_message *m, struct strbuf *b)
{
    add_preview(b, "{\"fallbackText\":", m, add_string);
    add_subject(b, ",\"cardsV2\":[{\"cardId\":", m);
    add_subject(b, ",\"card\":{\"header\":{\"title\":", m);
    add_string(b, ",\"subtitle\":", m->severity);
    add_escaped(b, "},\"sections\":[{\"widgets\":[{\"textParagraph\":{\"text\":", m->text);
    strbuf_adds(b, "}}");
    for (size_t i = 0; i < m->field_count; i++) {
        add_escaped(b, ",{\"decoratedText\":{\"topLabel\":", m->fields[i].name);
        add_escaped(b, ",\"wrapText\":true,\"text\":", m->fields[i].value);
        strbuf_adds(b, "}}");
    }
    for (size_t i = 0; i < m->link_count; i++) {
        strbuf_adds(b, i ? "," : ",{\"buttonList\":{\"buttons\":[");
        add_string(b, "{\"text\":", m->links[i].title);
        add_string(b, ",\"onClick\":{\"openLink\":{\"url\":", m->links[i].url);
        strbuf_adds(b, "}}}");
    }
    strbuf_adds(b, m->link_count ? "]}}]}]}}]}" : "]}]}}]}");
}

void card_gchat(const struct notify_target *t, const struct notify_message *m, struct strbuf *out)
{
    if (t->outdated)
        first_card(m, out);
    else
        second_card(m, out);
}
