/* Which object a reference means. tests/golden/same_named_objects.sh asks the verbs the same. */
#include <string.h>

#include "adapters/manifest/objects.h"
#include "tests/support/suite.h"

/* "dev/app/web.yaml:shop" is Service shop/web in that file. Without a colon it has no namespace. */
static struct object service_at(struct arena *arena, const char *text)
{
    const char *colon = strchr(text, ':'), *file = arena_strndup(arena, text, strcspn(text, ":"));

    return (struct object){.kind = "Service",
                           .name = "web",
                           .ns = colon ? colon + 1 : NULL,
                           .file = file,
                           .place = arena_strndup(arena, file, place_of_file(file))};
}

static struct object_match meant_by(const struct objects *all, const struct object *from)
{
    return objects_find(all, (struct object_query){"Service", "web", from->ns, NULL, from});
}

enum { NONE = -1, TIED = 1, ELSEWHERE = 2 };

/* clang-format off */
static const struct {
    const char *from, *given[3];
    int meant, how;
} references[] = {
    {"a/c.yaml",      {"a/b.yaml", "a/c.yaml"},                1,    0},
    {"a/c.yaml",      {"top.yaml", "a/b.yaml"},                1,    0},
    {"a/b/c.yaml",    {"a/b/below/d.yaml", "top.yaml"},        1,    0},
    {"a/b/c.yaml",    {"x/d.yaml", "a/x/d.yaml"},              1,    ELSEWHERE},
    {"a/c.yaml",      {"ab/d.yaml", "a/x/d.yaml"},             1,    ELSEWHERE},
    {"dev/c.yaml",    {"prod/d.yaml", "shared/d.yaml"},        1,    ELSEWHERE},
    {"dev/c.yaml",    {"prod/d.yaml"},                         0,    ELSEWHERE},
    {"a/c.yaml:shop", {"a/c.yaml:bank"},                       NONE, 0},
    {"a/c.yaml:shop", {"a/c.yaml", "a/b.yaml:shop"},           1,    0},
    {"a/c.yaml:shop", {"top.yaml:shop", "a/b.yaml"},           1,    0},
    {"a/c.yaml",      {"a/b.yaml:shop", "a/b.yaml"},           1,    0},
    {"a/c.yaml",      {"a/z.yaml", "a/b.yaml"},                0,    TIED},
    {"a/c.yaml",      {"a/b.yaml:shop", "a/b.yaml:bank"},      0,    TIED},
    {"a/c.yaml",      {"a/b.yaml", "a/b.yaml"},                0,    0},
    {"a/c.yaml",      {"y/d.yaml", "x/d.yaml"},                0,    TIED | ELSEWHERE},
    {"a/c.yaml",      {"y/d.yaml", "x/d.yaml", "a/d.yaml"},    2,    0},
};
/* clang-format on */

START_TEST(a_reference_means_the_nearest_object)
{
    struct objects all = {.arena = arena_new(0)};
    const struct object from = service_at(all.arena, references[_i].from);
    struct object_match m;

    for (size_t k = 0; k < 3 && references[_i].given[k]; k++)
        ck_assert(objects_add(&all, service_at(all.arena, references[_i].given[k])));
    ck_assert(objects_index(&all));
    m = meant_by(&all, &from);
    ck_assert_int_eq(m.object ? m.object - all.items : NONE, references[_i].meant);
    ck_assert_int_eq(m.is_tied * TIED + m.is_elsewhere * ELSEWHERE, references[_i].how);
    arena_free(all.arena);
}
END_TEST

static struct object drawn_service(struct arena *arena, uint32_t *state)
{
    static const char *const folders[] = {"", "", "dev/", "prod/", "a/", "a-b/", "ab/"};
    static const char *const files[] = {"x", "y", "x:shop", "y:shop", "x:bank", "y:bank"};
    uint32_t n = (*state = *state * 1664525 + 1013904223) >> 8;

    return service_at(arena, arena_printf(arena, "%s%s%s%s", folders[n % 7], folders[n / 7 % 7],
                                          folders[n / 49 % 7], files[n / 343 % 6]));
}

START_TEST(the_index_finds_what_reading_all_objects_finds)
{
    struct objects indexed = {.arena = arena_new(0)}, plain;
    uint32_t state = (uint32_t)_i;

    for (int k = 0; k < 9 + 6 * _i; k++)
        ck_assert(objects_add(&indexed, drawn_service(indexed.arena, &state)));
    plain = indexed;
    ck_assert(objects_index(&indexed));
    for (int k = 0; k < 300; k++) {
        const struct object from = drawn_service(indexed.arena, &state);
        const struct object_match a = meant_by(&indexed, &from), b = meant_by(&plain, &from);

        ck_assert_msg(a.object == b.object && a.is_tied == b.is_tied &&
                          a.is_elsewhere == b.is_elsewhere,
                      "from %s in %s", from.file, from.ns ? from.ns : "no namespace");
    }
    arena_free(indexed.arena);
}
END_TEST

/* Istio and the Gateway API both have a Gateway, and neither hides the other. */
START_TEST(a_walk_leaves_out_only_what_a_nearer_namesake_hides)
{
    static const char *const given[][3] = {{"dev", "gateway.networking.k8s.io/v1", "public"},
                                           {"dev", "gateway.networking.k8s.io/v1", "private"},
                                           {"dev", "networking.istio.io/v1", "public"},
                                           {"prod", "gateway.networking.k8s.io/v1beta1", "public"}};
    const struct object from = {.file = "canary.yaml", .place = "prod"};
    struct objects all = {.arena = arena_new(0)};
    struct object_walk walk;
    struct documents docs;
    struct diags diags;

    diags_init(&diags, all.arena);
    for (int i = 0; i < COUNT(given); i++) {
        const char *text =
            arena_printf(all.arena, "{apiVersion: %s, kind: Gateway, metadata: {name: %s}}",
                         given[i][1], given[i][2]);

        ck_assert_int_eq(node_parse_all(all.arena, &diags, "", text, strlen(text), NULL, &docs), 0);
        ck_assert(
            objects_add(&all, object_of(docs.items->root, (struct object){.place = given[i][0]})));
    }
    ck_assert(objects_index(&all));
    walk = objects_walk(&all, (struct object_query){.kind = "Gateway", .from = &from});
    for (int i = 1; i < COUNT(given); i++)
        ck_assert_ptr_eq(objects_next(&walk), &all.items[i]);
    ck_assert_ptr_null(objects_next(&walk));
    diags_release(&diags);
    arena_free(all.arena);
}
END_TEST

START_TEST(a_folder_holds_what_shares_its_whole_name)
{
    struct objects all = {.arena = arena_new(0)};
    uint32_t state = (uint32_t)_i;

    for (int i = 0; i < 6; i++)
        ck_assert(objects_add(&all, drawn_service(all.arena, &state)));
    ck_assert(objects_index(&all));
    for (int i = 0; i < 20; i++) {
        const char *folder = drawn_service(all.arena, &state).place;
        const size_t len = strlen(folder);
        bool holds = false;

        for (size_t k = 0; k < all.count; k++)
            holds = holds || place_shared(all.items[k].place, folder) == len;
        ck_assert(len == 0 || objects_any_within(&all, "Service", "web", folder, len) == holds);
    }
    arena_free(all.arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_reference_means_the_nearest_object, references),
    TEST_TIMES(the_index_finds_what_reading_all_objects_finds, 20),
    TEST(a_walk_leaves_out_only_what_a_nearer_namesake_hides),
    TEST_TIMES(a_folder_holds_what_shares_its_whole_name, 20),
};

int main(void)
{
    return suite_run("objects", tests, COUNT(tests));
}
