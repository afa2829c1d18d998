/* Opens and closes this room's parts of the operator and of a tick. */
#include <stdlib.h>

#include "adapters/operator/tell/queues.h"

bool tell_open(struct controller *o)
{
    o->tell = calloc(1, sizeof(*o->tell));
    if (o->tell == NULL)
        return false;
    o->tell->alerts = alert_queue_new();
    return event_queue_open(o) && o->tell->alerts != NULL;
}

void tell_close(struct controller *o)
{
    if (o->tell == NULL)
        return;
    event_queue_close(o);
    registry_release(&o->tell->registry);
    alert_queue_free(o->tell->alerts);
    free(o->tell);
}

void tell_job_release(struct job *j)
{
    explain_forget(j);
    free(j->tell->target);
}

void tell_tick_release(struct op_tick *t)
{
    strbuf_release(&t->tell->values);
    strbuf_release(&t->tell->old_values);
    strbuf_release(&t->tell->flight_notes);
    strbuf_release(&t->tell->flight_ask);
}
