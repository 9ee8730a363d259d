# This Pod burns up to one core for 40 s and then rests for 20 s, for half an hour at most.
apiVersion: v1
kind: Pod
metadata:
  name: neighbour
spec:
  activeDeadlineSeconds: 1800
  containers:
    - name: burn
      image: {{.Image}}
      command: [bash, -c, "while :; do SECONDS=0; while ((SECONDS < 40)); do :; done; sleep 20; done"]
      resources:
        requests: {cpu: 100m, memory: 16Mi}
        limits: {cpu: "1", memory: 32Mi}
