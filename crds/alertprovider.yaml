# AlertProvider: a destination for notifications about releases.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: alertproviders.flagger.app
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: flagger.app
  scope: Namespaced
  names:
    kind: AlertProvider
    listKind: AlertProviderList
    plural: alertproviders
    singular: alertprovider
    categories: [all]
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Type, type: string, jsonPath: .spec.type}
      schema:
        openAPIV3Schema:
          description: A destination for notifications about releases, such as a Slack channel.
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
              description: The messaging service and its address. Set `type`, and either `address` or `secretRef`.
              type: object
              oneOf:
                - required: [type, address]
                - required: [type, secretRef]
              properties:
                type:
                  description: The messaging service.
                  type: string
                  enum: [slack, msteams, discord, rocket, gchat]
                channel:
                  description: "The channel to post in. Default: `general`."
                  type: string
                username:
                  description: "The sender's name. Default: `flagger`."
                  type: string
                address:
                  description: The incoming webhook URL. Anyone who knows it can post, so prefer `secretRef`.
                  type: string
                proxy:
                  description: The address of an HTTP proxy to send the notifications through.
                  type: string
                secretRef:
                  description: The Secret with the key `address`, and `token` if the service needs one.
                  type: object
                  required: [name]
                  properties:
                    name:
                      description: The Secret's name.
                      type: string
                      minLength: 1
