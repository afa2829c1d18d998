/* testbed/swarm/run.h — what the files of `coalmine swarm` share. */
#ifndef COALMINE_SWARM_RUN_H
#define COALMINE_SWARM_RUN_H

#include <stdio.h>

#include "adapters/yaml/node.h"
#include "testbed/story/story.h"
#include "testbed/swarm/swarm.h"
#include "testbed/swarm/timeline.h"

/* What every seed and file is lived with. */
struct swarm_run {
    struct swarm *from;
    const char *keep;  /* the folder for lives that fail, or NULL */
    bool trace, whole; /* do not shrink */
    uint64_t troubles; /* that stories may have: testbed/swarm/troubles.h */
    const char *troubles_option; /* as it was typed; NULL = plans and all kinds of stories */
    bool first_canary;
};

void swarm_print_line(void *ctx, const char *line);
/* That a seed has failed, and the command that repeats it. */
void swarm_print_failure(const struct swarm_run *run, uint64_t seed, const char *what);
void swarm_print_findings(const struct swarm_text *text, struct diags *diags);
/* A life that failed: printed, and kept as NAME-SEED.yaml where a folder is given. An exit code. */
int swarm_print_file(const struct swarm_run *run, const char *name, uint64_t seed,
                     const struct strbuf *text);
/* Of what a reader returns. */
int swarm_exit_of(int code);

/* Names with commas; NULL = those that are on. False after saying what is wrong. */
bool swarm_read_troubles(const char *list, struct swarm_run *run);
/* Read a story, and print its mistakes. An exit code. */
int swarm_read_story(struct arena *arena, const struct swarm_text *text, struct story *ret_story);
void swarm_print_wrongs(FILE *out, const char *path, const struct story_result *r);
/* The story that a seed draws, and one that a file holds. An exit code. */
int swarm_live_story(const struct swarm_run *run, uint64_t seed);
int swarm_play_story(const struct swarm_run *run, struct arena *arena,
                     const struct swarm_text *text);

#endif
