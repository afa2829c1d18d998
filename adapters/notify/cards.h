/* adapters/notify/cards.h — the body of a message, as each chat wants it. */
#ifndef COALMINE_NOTIFY_CARDS_H
#define COALMINE_NOTIFY_CARDS_H

#include "adapters/base/strbuf.h"
#include "adapters/notify/notify.h"

typedef void card_writer(const struct notify_target *t, const struct notify_message *m,
                         struct strbuf *out);
card_writer card_slack, card_discord, card_rocket;
/*
 * Write an Adaptive Card if the address belongs to Workflows, and an old connector card otherwise.
 */
card_writer card_msteams;
card_writer card_gchat;

#endif
