/* adapters/notify/markdown.h — keeps the texts of an alert plain in chats that read Markdown. */
#ifndef COALMINE_NOTIFY_MARKDOWN_H
#define COALMINE_NOTIFY_MARKDOWN_H

#include "adapters/notify/notify.h"

/*
 * The same message, in the arena, with texts that make no link, picture, mention or emphasis.
 * Alerts quote servers, so their texts may come from anybody. -ENOMEM, or 0.
 */
int notify_without_markdown(const struct notify_message *m, struct arena *arena,
                            struct notify_message *ret_plain);

#endif
