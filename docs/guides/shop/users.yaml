# The example's namespace and traffic: nearly twenty requests a second. Each opens a new connection, so they spread over all pods.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: users
  namespace: shop
spec:
  selector:
    matchLabels: {app: users}
  template:
    metadata:
      labels: {app: users}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: users
          image: docker.io/library/python:3.11-slim
          command:
            - python3
            - -uc
            - |
              import time, urllib.request
              while True:
                  time.sleep(0.05)
                  try:
                      print(urllib.request.urlopen("http://web/", timeout=10).read().decode().strip())
                  except OSError as error:
                      print(error)
