#!/bin/sh
# Print a C header in which NAME is the text of a file: scripts/embed.sh NAME FILE
set -eu
cat <<END
/* Made by scripts/embed.sh. */
static const unsigned char $1_bytes[] = {
#embed "$2" suffix(,)
0};
static const char *const $1 = (const char *)$1_bytes;
END
