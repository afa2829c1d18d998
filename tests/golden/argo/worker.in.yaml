apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: mailer, namespace: prod}
spec:
  selector: {matchLabels: {app: mailer}}
  template:
    metadata: {labels: {app: mailer}}
    spec: {containers: [{name: mailer, image: "example.com/mailer:1"}]}
  strategy:
    canary:
      steps: [{setWeight: 25}, {pause: {duration: 5m}}, {setWeight: 50}, {pause: {}}, {setWeight: 100}]
