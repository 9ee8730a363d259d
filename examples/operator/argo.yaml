# Lets a LoadTest decide about a Rollout: docs/operator.md. It needs Argo Rollouts 1.8 or newer.
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata: {name: plimsoll}
spec:
  args:
  - name: test
  - name: namespace
  - name: revision
  - name: token
    valueFrom: {secretKeyRef: {name: plimsoll-gate, key: token}}
  - name: operator
    value: http://plimsoll-operator.plimsoll
  metrics:
  - name: load-test
    # The answer "wait" is an inconclusive measurement. After three hours of it, the Rollout pauses for a person.
    interval: 15s
    count: 720
    inconclusiveLimit: 719
    successCondition: result.answer == "pass"
    consecutiveSuccessLimit: 1
    failureCondition: result.answer == "fail"
    failureLimit: 0
    # Five minutes without an answer abort the Rollout.
    consecutiveErrorLimit: 30
    provider:
      web:
        method: POST
        url: "{{args.operator}}/argo"
        jsonBody:
          namespace: "{{args.namespace}}"
          checksum: "{{args.revision}}"
          metadata: {test: "{{args.test}}", token: "{{args.token}}"}
