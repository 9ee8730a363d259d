# This Pod burns every core for 40 s and then rests for 20 s, for half an hour at most.
apiVersion: v1
kind: Pod
metadata:
  name: neighbour
spec:
  activeDeadlineSeconds: 1800
  terminationGracePeriodSeconds: 1
  containers:
    - name: burn
      image: {{.Image}}
      command: [bash, -c]
      args:
        - |
          burn() { while :; do SECONDS=0; while ((SECONDS < 40)); do :; done; sleep 20; done; }
          for ((i = 0; i < {{.Cores}}; i++)); do burn & done
          wait
      resources:
        requests: {cpu: 100m, memory: 16Mi}
        limits: {memory: 128Mi}
