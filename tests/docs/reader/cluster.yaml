# What the reader's cluster holds besides the application.
{apiVersion: v1, kind: Namespace, metadata: {name: prod}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: v1
kind: Secret
metadata: {name: slack, namespace: shop}
stringData: {address: "http://chat.test/hook"}
---
apiVersion: v1
kind: Secret
metadata: {name: datadog, namespace: shop}
stringData: {datadog_api_key: key, datadog_application_key: key}
