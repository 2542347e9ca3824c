# A campaign as an Indexed Job (Kubernetes 1.29 or newer): each pod is a shard, with a directory of
# its own on a volume that all share. To be changed: image, shards (three places), seeds, volume.
#
#   kubectl apply -f kubernetes-job.yaml
#   # Until it is done: Complete, or Failed if a shard's verdict is invalid or unknown.
#   until kubectl get job faultline-campaign -o jsonpath='{.status.conditions[*].type}' |
#     grep -qwE 'Complete|Failed'; do sleep 10; done
#   faultline campaign merge /campaign/*      # in any pod that has the volume
apiVersion: batch/v1
kind: Job
metadata:
  name: faultline-campaign
spec:
  completionMode: Indexed      # gives each pod its JOB_COMPLETION_INDEX, from 0
  completions: 8               # shards
  parallelism: 8               # of them at a time
  backoffLimitPerIndex: 3      # a pod that died is started again, and goes on where it left
  podFailurePolicy:
    rules:
      - action: Ignore         # a drained or preempted node is no failure
        onPodConditions:
          - type: DisruptionTarget
      - action: FailIndex      # a verdict (1: invalid, 2: unknown) and bad usage stay what they are
        onExitCodes:
          containerName: shard
          operator: In
          values: [1, 2, 254]
  template:
    spec:
      restartPolicy: Never     # as podFailurePolicy demands
      terminationGracePeriodSeconds: 30
      containers:
        - name: shard
          image: faultline:0.1.0   # from the Dockerfile, in a registry that the cluster reaches
          # Jobs are given: a container sees all cores of its node, whatever its limit.
          command: ["sh", "-c"]
          args:
            - >-
              exec faultline campaign
              --shard "$JOB_COMPLETION_INDEX/8" --dir "/campaign/$JOB_COMPLETION_INDEX"
              --jobs 4 --seeds 1-100000 --keep-going
          resources:
            requests: {cpu: "4", memory: 2Gi}
            limits: {cpu: "4", memory: 4Gi}
          volumeMounts:
            - name: campaign
              mountPath: /campaign
      volumes:
        - name: campaign
          persistentVolumeClaim:
            claimName: faultline-campaign   # ReadWriteMany
