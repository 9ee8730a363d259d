# One run of the LoadTest web, now. For "kubectl create".
apiVersion: plimsoll.dev/v1alpha1
kind: LoadTestRun
metadata: {generateName: web-}
spec: {loadTest: web}
