apiVersion: flagger.app/v1beta1
kind: AlertProvider
metadata: {name: slack, namespace: shop}
spec: {type: slack, address: "http://chat.test/hook"}
