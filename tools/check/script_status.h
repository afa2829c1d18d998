/* tools/check/script_status.h — can the shell script of a webhook end with a failure? */
#ifndef COALMINE_CHECK_SCRIPT_STATUS_H
#define COALMINE_CHECK_SCRIPT_STATUS_H

enum script_status {
    SCRIPT_MAY_FAIL,       /* or its text does not tell */
    SCRIPT_HIDES_FAILURES, /* it exits 0 although one of its commands fails: `a | tee log` */
    SCRIPT_TESTS_NOTHING   /* none of its commands can fail: `echo hello` */
};

enum script_status script_status_of(const char *script);

#endif
