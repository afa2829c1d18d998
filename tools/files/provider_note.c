#include "tools/files/provider_note.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "adapters/manifest/defaults.h"

void provider_note(const struct node *canary)
{
    static atomic_flag is_printed = ATOMIC_FLAG_INIT;
    const struct node *spec = node_get(canary, "spec");
    const char *guess;

    if (*node_text(node_get(spec, "provider")))
        return;
    guess = canary_guess_provider(spec);
    if (strcmp(guess, CANARY_PROVIDER) != 0 && !atomic_flag_test_and_set(&is_printed))
        fprintf(stderr,
                "note: a Canary names no provider, so " CANARY_PROVIDER " is assumed, but its "
                "fields suggest %s; set spec.provider, or provider in .coalmine.yaml\n",
                guess);
}
