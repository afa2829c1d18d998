/* tools/init/series/slots.h — the slots of five minutes in which `init` reads the past. */
#ifndef COALMINE_INIT_SLOTS_H
#define COALMINE_INIT_SLOTS_H

enum { SLOTS_AN_HOUR = 12, SLOTS_A_DAY = 24 * SLOTS_AN_HOUR };
/* In less than a week, two incidents look like a habit. */
enum { TRAFFIC_DAYS = 7, WEEK_SLOTS = TRAFFIC_DAYS * SLOTS_A_DAY };

#endif
