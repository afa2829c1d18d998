/*
 * tests/support/operator_deviations.h — the deviations that test_operator_deviations.c shows, each
 * with the name of its test. test_cluster_deviations.c checks that no deviation lacks a test.
 */
#ifndef COALMINE_TEST_OPERATOR_DEVIATIONS_H
#define COALMINE_TEST_OPERATOR_DEVIATIONS_H

/* clang-format off */
#define LIVED(X) \
    X(refusal_event, DEV_REFUSAL_EVENT) X(say_limits, DEV_SAY_LIMITS) \
    X(name_mesh, DEV_NAME_MESH) X(first_tick_at_once, DEV_FIRST_TICK_AT_ONCE) \
    X(state_annotation, DEV_STATE_ANNOTATION) X(tell_values, DEV_TELL_VALUES) \
    X(last_check, DEV_LAST_CHECK) \
    X(tell_the_end, DEV_TELL_THE_END) X(adopt_at_rest, DEV_ADOPT_AT_REST) \
    X(own_namespace, DEV_OWN_NAMESPACE) X(service_queries, DEV_SERVICE_QUERIES) \
    X(current_series, DEV_CURRENT_SERIES) X(refuse_bad_query, DEV_REFUSE_BAD_QUERY) \
    X(page_is_no_yes, DEV_PAGE_IS_NO_YES) X(hide_chat_url, DEV_HIDE_CHAT_URL) \
    X(current_chats, DEV_CURRENT_CHATS) X(forget_series, DEV_FORGET_SERIES) \
    X(made_of, DEV_MADE_OF) X(promote_checked, DEV_PROMOTE_CHECKED) \
    X(no_value_is_none, DEV_NO_VALUE_IS_NONE) X(hold_unaskable, DEV_HOLD_UNASKABLE) \
    X(finish_in_place, DEV_FINISH_IN_PLACE) X(serve_afterwards, DEV_SERVE_AFTERWARDS) \
    X(explain_rollback, DEV_EXPLAIN_ROLLBACK) X(drop_copies, DEV_DROP_COPIES) \
    X(newest_window, DEV_NEWEST_WINDOW) X(whole_answers, DEV_WHOLE_ANSWERS) \
    X(post_stays_post, DEV_POST_STAYS_POST) X(deliver_alerts, DEV_DELIVER_ALERTS) \
    X(keep_serving, DEV_KEEP_SERVING) X(whole_promotion, DEV_WHOLE_PROMOTION)
/* clang-format on */

#endif
