# MetricTemplate: a query that Canaries share.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: metrictemplates.flagger.app
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: flagger.app
  scope: Namespaced
  names:
    kind: MetricTemplate
    listKind: MetricTemplateList
    plural: metrictemplates
    singular: metrictemplate
    categories: [all]
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Provider, type: string, jsonPath: .spec.provider.type}
      schema:
        openAPIV3Schema:
          description: A query that Canaries use as a metric. It must return one number.
          type: object
          required: [spec]
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              description: The query, and the server that answers it.
              type: object
              required: [provider, query]
              properties:
                provider:
                  description: The server that answers the query.
                  type: object
                  required: [type]
                  properties:
                    type:
                      description: The kind of server.
                      type: string
                      enum:
                        - prometheus
                        - influxdb
                        - datadog
                        - externalmetrics
                        - stackdriver
                        - cloudwatch
                        - newrelic
                        - graphite
                        - dynatrace
                        - keptn
                        - splunk
                        - azuremonitor
                    address:
                      description: The server's base URL. Prometheus needs it; hosted services such as Datadog have a default.
                      type: string
                    headers:
                      description: Headers to send with each request, each with a list of values (Prometheus).
                      type: object
                      additionalProperties:
                        type: array
                        items:
                          type: string
                    secretRef:
                      description: The Secret with the credentials, in the template's namespace.
                      type: object
                      required: [name]
                      properties:
                        name:
                          description: The Secret's name.
                          type: string
                          minLength: 1
                    region:
                      description: The AWS region (CloudWatch).
                      type: string
                    insecureSkipVerify:
                      description: Do not verify the server's certificate.
                      type: boolean
                query:
                  description: The query, as a Go template. It may use `{{ name }}`, `{{ namespace }}`, `{{ target }}`, `{{ service }}`, `{{ ingress }}`, `{{ route }}`, `{{ interval }}` and `{{ variables.NAME }}`. Coalmine adds `{{ pods }}`, and `{{ hash }}` in in-place mode.
                  type: string
