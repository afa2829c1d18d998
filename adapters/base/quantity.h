/* adapters/base/quantity.h — a quantity of Kubernetes: "1500m", "2Ki", "11111e-4". */
#ifndef COALMINE_BASE_QUANTITY_H
#define COALMINE_BASE_QUANTITY_H

#include <stdbool.h>

#include "adapters/base/json.h"

bool quantity_parse(const char *text, double *ret_value);
/*
 * Are two pod templates, or pod specs, equal if their quantities are compared by value? Kubernetes
 * treats 1Gi and 1073741824 as equal, but stores them as they were spelt.
 */
bool quantities_equal(const cJSON *a, const cJSON *b);

#endif
