/* testbed/story/read.h — what the readers of a story's parts share. */
#ifndef COALMINE_STORY_READ_H
#define COALMINE_STORY_READ_H

#include "tools/scenario/data/field.h"
#include "testbed/story/story.h"

enum { NAMES_MAX = 64 };

/* Names that the file may refer to, NULL-terminated. */
struct names {
    const char *items[NAMES_MAX];
    size_t count;
};

struct story_reader {
    struct field_reader r;
    struct story *story;
    struct names canaries, hooks, metrics;
};

/* One of the names, else a finding with the nearest. */
bool story_name(struct story_reader *s, const struct node *n, const struct names *list,
                const char *what, const char **ret_name);
/* Is it an object of the Kubernetes API, of a kind that is known? Says so when it is not. */
bool story_is_object(struct story_reader *s, const struct node *n);

void story_read_options(struct story_reader *s, const struct node *n, struct story_options *o);
void story_read_answers(struct story_reader *s, const struct node *n, struct story_event *e);
void story_read_readings(struct story_reader *s, const struct node *n, struct story_event *e);
/* `hooks:`, `metrics:` and `timeline:` of the file. */
void story_read_timeline(struct story_reader *s, const struct node *root);
void story_read_expect(struct story_reader *s, const struct node *n);

/* exemptions.c: what the rules have to allow for in this story (enum story_trait). */
unsigned story_traits(const struct story *story);

#endif
