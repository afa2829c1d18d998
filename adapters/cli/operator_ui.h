/* adapters/cli/operator_ui.h — the page for people on a port of the operator. */
#ifndef COALMINE_CLI_OPERATOR_UI_H
#define COALMINE_CLI_OPERATOR_UI_H

#include "adapters/cli/cli.h"
#include "adapters/http/loop.h"
#include "adapters/operator/operator.h"

struct operator_ui;
/* Read --ui-address and its like. False after a usage error; *ret_ui is NULL where none is wanted.
 */
bool operator_ui_read(const struct args *args, struct operator_ui **ret_ui);
/* Make the operator tell the page what it sees; before operator_new. NULL is fine. */
void operator_ui_listen(struct operator_ui *u, struct operator_options *options);
/* After operator_start. An exit code; what is wrong is on stderr. */
int operator_ui_start(struct operator_ui *u, struct loop *l, const struct operator_options *options,
                      struct controller *op);
/* After the loop has ended. NULL is fine. */
void operator_ui_free(struct operator_ui *u);

/* clang-format off */
#define OPERATOR_UI_OPTIONS \
    {.name = "ui-address", .value = "[ADDRESS]:PORT", .group = "Web page"}, \
    {.name = "ui-host", .value = "NAME", .repeats = true, .group = "Web page"}, \
    {.name = "ui-user-header", .value = "NAME", .group = "Web page"}, \
    {.name = "ui-groups-header", .value = "NAME", .group = "Web page"}
/* clang-format on */

#endif
