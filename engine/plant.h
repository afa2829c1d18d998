/*
 * engine/plant.h — bugs planted on purpose, to prove that the simulated cluster finds them. Only
 * tests/plants builds with COALMINE_PLANTS. Other builds contain none of their code.
 */
#ifndef COALMINE_ENGINE_PLANT_H
#define COALMINE_ENGINE_PLANT_H

/* X(enumerator, what the operator does wrong) */
#define PLANTS(X)                                                                                  \
    X(STATUS_BEFORE_ROUTES, "writes the status before the route")                                  \
    X(NO_FENCE, "forgets the fence: an answer given twice is taken twice")                         \
    X(NO_OWNER, "drops the owner reference of the primary")                                        \
    X(CONFLICT_IS_SUCCESS, "treats a conflict as success")                                         \
    X(NO_VERSION, "writes without resourceVersion")                                                \
    X(PROMOTE_UNCHECKED, "promotes before the checks")                                             \
    X(IGNORE_LOST_LEASE, "goes on when its leadership is lost")                                    \
    X(NO_SCALE_UP, "forgets to scale up before it routes")                                         \
    X(TIMEOUT_APPROVES, "takes a hook without an answer for approval")                             \
    X(COOKIES_AFTER_USE, "saves session cookies after they were used")                             \
    X(SCALE_BEFORE_ROUTE, "takes the canary's pods away before its traffic")                       \
    X(FORGET_END, "forgets, when it dies, to tell of the end")                                     \
    X(WEIGHT_IS_TOO_HIGH, "sends five percent more than the step says")                            \
    X(FORGET_COMMAND, "takes a command away before it is obeyed")                                  \
    X(ABORT_TOO_LATE, "accepts an abort when the primary has been overwritten")                    \
    X(ERROR_IS_ABSENCE, "takes what cannot be read for absent")                                    \
    X(WAIT_FOR_TARGET, "waits for the pods of a target that went before its Canary")               \
    X(BELIEVE_SILENCE, "believes a watch for ever by which nothing comes")                         \
    X(COUNT_UNREAD, "takes metrics that cannot be read for bad ones")                              \
    X(EDIT_AT_ONCE, "takes an edited provider or target up in mid-rollout")                        \
    X(SELECT_AT_ONCE, "selects the pods of a new target before they are there")                    \
    X(DROP_USED_COPIES, "deletes copies of configs that pods of the primary read")                 \
    X(KEEP_SCALER, "leaves the primary's autoscaler what the user's has lost")                     \
    X(TRUST_THE_DOOMED, "builds on what belonged to a Canary that is gone")                        \
    X(PROMOTE_UNSEEN, "promotes by hand what came after the person looked")                        \
    X(ONE_COPY_FOR_ALL, "promotes a config into the copy that another primary reads")              \
    X(INHERIT_DEADLINE, "gives a fix only the time that the broken version has left")              \
    X(PROMOTE_LOWERED, "takes a smaller maxWeight for the end of the analysis")                    \
    X(KEEP_APPROVAL, "a new release inherits what the one before it was allowed")                  \
    X(ADD_UNREAD_UP, "counts all checks without an answer, and not those in a row")                \
    X(PROMOTE_NEW_CONFIGS, "promotes configs that came after the checks")                          \
    X(IGNORE_FALLEN_PODS, "leaves users on a canary whose pods have all fallen")                   \
    X(SWITCH_BEHIND_PODS, "asks the rollback switch only when the canary is ready")                \
    X(RETURN_AT_ONCE, "sends users back to a primary that has been scaled down")                   \
    X(FORGET_UNJUDGED, "forgets for how long nobody has judged a release")                         \
    X(IGNORE_PRE_ROLLOUT, "ignores a failed pre-rollout webhook")                                  \
    X(IGNORE_ROLLOUT_HOOK, "ignores a failed rollout webhook")                                     \
    X(IGNORE_ROLLOUT_GATE, "ignores a closed confirm-rollout gate")                                \
    X(IGNORE_TRAFFIC_GATE, "ignores a closed confirm-traffic-increase gate")                       \
    X(IGNORE_WINDOW, "starts a release outside its window")                                        \
    X(IGNORE_SECOND_METRIC, "asks only for the first built-in metric")                             \
    X(IGNORE_MAXIMUM, "ignores upper bounds")                                                      \
    X(IGNORE_TEMPLATES, "asks for no metric that has a template")                                  \
    X(JUDGE_AT_ONCE, "judges a step at once if a slow webhook has made the tick late")             \
    X(ROLL_BACK_EARLY, "rolls back one bad check too early")                                       \
    X(ROLL_BACK_LATE, "rolls back one bad check too late")                                         \
    X(NAN_PASSES, "takes NaN for a value within its bounds")                                       \
    X(EMPTY_PASSES, "takes an empty answer for a good check")                                      \
    X(EMPTY_FAILS, "takes an empty answer for a bad check, however few requests were due")         \
    X(REVERT_LEAVES_CONFIGS, "releases no config that has changed before a revert")                \
    X(IGNORE_RAISED_BOUND, "gives the primary a raised bound only with a promotion")               \
    X(HIDE_LOWERED_BOUND, "does not say that a lowered bound waits")                               \
    X(FORGET_TRIED_REPLICAS, "forgets the pushed replicas in a second try")                        \
    X(IGNORE_GROWN_LOAD, "sends users back to the pods that served them before the load grew")     \
    X(STEP_FORGETS_FAILURES, "forgets the failed checks at each step")                             \
    X(PAUSE_USES_DEADLINE, "counts a pause against the deadline")                                  \
    X(INHERIT_HISTORY, "gives a release the history of the last one's judges")                     \
    X(INHERIT_FAILURES, "gives a fix the failed checks of the version before")                     \
    X(SECRET_NOT_COPIED, "does not copy a Secret for the primary")                                 \
    X(DEPLOY_ENDS_PAUSE, "ends a pause when a new version is deployed")                            \
    X(MISS_CRASH_LOOP, "moves traffic to a side that lost its pods during the wait")               \
    X(INHERIT_APPROVAL, "does not ask confirm-rollout about a deploy during the analysis")         \
    X(NO_LEADER_FENCE, "writes after its Lease has run out, until it learns of that")

enum plant {
    PLANT_NONE,
#define PLANT_ID(id, text) PLANT_##id,
    PLANTS(PLANT_ID)
#undef PLANT_ID
        PLANT_COUNT,
    /*
     * Ignores failed checks from weight 70 on. Only the prover finds it; random lives are too
     * short.
     */
    PLANT_TIRED_OF_CHECKS
};

#ifdef COALMINE_PLANTS
extern enum plant plant_now;
#define PLANTED(id) (plant_now == PLANT_##id)
#else
#define PLANTED(id) false
#endif

#endif
