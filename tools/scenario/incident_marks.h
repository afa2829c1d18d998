/*
 * tools/scenario/incident_marks.h — the words that identify a saved incident and its healthy
 * control as replays. Users have stored these files, so the words must not change.
 */
#ifndef COALMINE_SCENARIO_INCIDENT_MARKS_H
#define COALMINE_SCENARIO_INCIDENT_MARKS_H

#define INCIDENT_COMMENT "# Written by `coalmine audit --incident`"

/* How their titles begin. */
#define INCIDENT_TITLE "the incident of"
#define INCIDENT_CONTROL_TITLE "a version as healthy as the hour before"

#endif
