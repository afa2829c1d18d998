/* adapters/operator/base/log.h — logging, and the redaction of secrets. */
#ifndef COALMINE_OPERATOR_BASE_LOG_H
#define COALMINE_OPERATOR_BASE_LOG_H

#include "adapters/base/secrets.h"
#include "adapters/base/strbuf.h"
#include "adapters/operator/operator.h"

struct op_tick;

/*
 * The secrets to redact in this tick: those of its namespace and of the operator. The log redacts
 * those of all namespaces.
 */
struct secrets *tick_secrets(const struct op_tick *t);
/*
 * Remove secrets from external text, and shorten its URLs to the host. Do this before the text is
 * logged, sent or recorded.
 */
void clean_text(const struct op_tick *t, struct strbuf *text);
/* Log a message whose secrets are already redacted. */
void op_log_clean(const struct controller *o, enum log_level level, const char *caller,
                  const char *canary, const char *message);
void op_log(const struct controller *o, enum log_level level, const char *caller,
            const char *canary, const char *format, ...) __attribute__((format(printf, 5, 6)));
#define LOG_STRING2(x) #x
#define LOG_STRING(x) LOG_STRING2(x)
#define HERE __FILE__ ":" LOG_STRING(__LINE__)

#endif
