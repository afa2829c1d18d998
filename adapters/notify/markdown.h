/* adapters/notify/markdown.h — keeps the texts of an alert plain in chats that read Markdown. */
#ifndef COALMINE_NOTIFY_MARKDOWN_H
#define COALMINE_NOTIFY_MARKDOWN_H

#include "adapters/notify/notify.h"

/*
 * Copy a message into the arena, and escape its texts so that they make no link, picture, mention
 * or emphasis. Alerts quote servers, so their texts may come from anybody. Returns 0 or -ENOMEM.
 */
int notify_without_markdown(const struct notify_message *m, struct arena *arena,
                            struct notify_message *ret_plain);

#endif
