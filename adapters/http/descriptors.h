/* adapters/http/descriptors.h — how many files and connections this process may open still. */
#ifndef COALMINE_HTTP_DESCRIPTORS_H
#define COALMINE_HTTP_DESCRIPTORS_H

#include <stdbool.h>

/* Would the process run out of descriptors if it opened `more` of them (at most eight)? */
bool descriptors_lack(unsigned more);

#endif
