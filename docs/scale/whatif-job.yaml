# A sweep in 20 shards of whole cells, one pod each. The Canary comes from a ConfigMap (kubectl create configmap
# canary --from-file=canary.yaml), the parts go to a shared volume, a claim of yours; then, on any machine that sees
# it: coalmine sweep --merge shard-*.json >sweep.json, or --db sweep.db for coalmine report
apiVersion: batch/v1
kind: Job
metadata:
  name: coalmine-sweep
spec:
  completions: 20
  parallelism: 20
  completionMode: Indexed
  backoffLimitPerIndex: 3
  template:
    spec:
      restartPolicy: Never
      securityContext: {fsGroup: 65534} # the image's user writes to the volume
      containers:
        - name: sweep
          image: registry.example.com/coalmine-loadtester:0.21.0 # the CLI with a shell; build it first (../start/install.md)
          command:
            - /bin/sh
            - -c
            - >-
              coalmine sweep /canary/canary.yaml --set analysis.threshold=1..20
              --set analysis.stepWeight=1,2,5,10 --set analysis.interval=10s,30s,1m,2m
              --rps 1,5,20,100 --errors 0.001,0.005,0.02,0.05 --runs 100000 --output json
              --shard "$JOB_COMPLETION_INDEX/20" >"/out/part-$JOB_COMPLETION_INDEX" &&
              mv "/out/part-$JOB_COMPLETION_INDEX" "/out/shard-$JOB_COMPLETION_INDEX.json"
          resources:
            requests: {cpu: "2", memory: 64Mi}
          volumeMounts:
            - {name: canary, mountPath: /canary}
            - {name: out, mountPath: /out}
      volumes:
        - name: canary
          configMap: {name: canary}
        - name: out
          persistentVolumeClaim: {claimName: coalmine-sweep}
