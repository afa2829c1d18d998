/* tools/files/provider_note.h — the note that a command's default provider may be the wrong one. */
#ifndef COALMINE_FILES_PROVIDER_NOTE_H
#define COALMINE_FILES_PROVIDER_NOTE_H

#include "adapters/yaml/node.h"

/*
 * Print a note on stderr if a Canary names no provider, and its fields suggest another one than the
 * default. A process prints it once, because commands read their files several times.
 */
void provider_note(const struct node *canary);

#endif
