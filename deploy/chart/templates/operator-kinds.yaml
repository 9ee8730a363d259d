{{- /* Here and not in crds/, which Helm does not upgrade. To delete a CRD deletes all tests and baselines, so the annotations keep them.
CRDs of an earlier chart lack the annotations: they stay in the release when the operator is turned off. */}}
{{- $installed := false }}
{{- if and .Release.IsUpgrade (not .Values.operator.enabled) (.Capabilities.APIVersions.Has "plimsoll.dev/v1alpha1") }}
{{- $of := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "loadtests.plimsoll.dev" | dig "metadata" "annotations" dict }}
{{- $installed = and (eq (get $of "meta.helm.sh/release-name") .Release.Name) (eq (get $of "meta.helm.sh/release-namespace") .Release.Namespace) }}
{{- end }}
{{- if or .Values.operator.enabled $installed }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: loadtests.plimsoll.dev
  labels: {app.kubernetes.io/part-of: plimsoll}
  annotations: {helm.sh/resource-policy: keep, argocd.argoproj.io/sync-options: "Prune=false,Delete=false"}
spec:
  group: plimsoll.dev
  scope: Namespaced
  names: {kind: LoadTest, plural: loadtests, singular: loadtest, shortNames: [lt], categories: [plimsoll]}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Workload, type: string, jsonPath: .spec.workload}
    - {name: Mode, type: string, jsonPath: .spec.mode}
    - {name: Valid, type: string, jsonPath: '.status.conditions[?(@.type=="Valid")].status'}
    - {name: Verdict, type: string, jsonPath: .status.lastVerdict}
    - {name: Last, type: date, jsonPath: .status.lastEnded}
    - {name: Next, type: string, jsonPath: .status.nextRun}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    - {name: Message, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Valid")].message'}
    schema:
      openAPIV3Schema:
        description: A load test of one workload, and what starts it.
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [workload, configMap]
            x-kubernetes-validations:
            - {rule: "!has(self.pullRequest) || self.mode == 'tune'", message: "pullRequest needs mode: tune"}
            - {rule: "!has(self.gate) || self.mode == 'check'", message: "gate needs mode: check"}
            - {rule: "!has(self.timeZone) || has(self.schedule)", message: timeZone needs a schedule}
            properties:
              workload:
                description: What is tested, in this namespace, such as deploy/web, sts/db, ds/agent or rollout/web. A run tests a copy of it.
                type: string
                maxLength: 261
                pattern: '^(deploy|sts|ds|rollout)/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
              configMap:
                description: The ConfigMap with the scenario file, under the key scenarios.yaml.
                type: string
                maxLength: 253
                pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
              mode: {description: The command of a run., type: string, enum: [check, tune, capacity], default: check}
              maxMinutes:
                description: The time for the trials of a run. By default a check gets what its file needs, capacity gets 40, and a tune gets the budget of its file, up to 90.
                type: integer
                minimum: 1
                maximum: 1440
              schedule: {description: 'When it runs, as in a CronJob, such as "0 4 * * *".', type: string, maxLength: 200}
              timeZone: {description: 'That of the schedule, such as Europe/Berlin. Without it, UTC.', type: string, maxLength: 64}
              onNewImage: {description: It runs when the workload has rolled out other images than those it last saw., type: boolean}
              groups:
                description: What this test shares with others, such as a database. Two tests with the same group never run at once, in whichever namespaces they are.
                type: array
                maxItems: 16
                items: {type: string, maxLength: 63, pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'}
              history: {description: How many runs are kept. The last good check stays too., type: integer, minimum: 1, maximum: 100, default: 10}
              allow:
                description: >-
                  As --allow and --ignore-production of a run. A gate and a run for a new image need host=NAME for each
                  host that the copy shares. The administrator has to allow each word but host=NAME and unfenced too.
                type: array
                maxItems: 100
                items:
                  type: string
                  maxLength: 300
                  pattern: '^(host=[-A-Za-z0-9_.:/]+|unfenced|shared|consumer|stateful|volumes|registry|scheduler|broker|ignore-production)$'
              gate:
                description: Lets Argo Rollouts or Flagger start this test.
                type: object
                required: [tokenSHA256]
                properties:
                  tokenSHA256: {description: The SHA-256 of the token that the caller has to send., type: string, pattern: '^[0-9a-f]{64}$'}
                  notMeasured: {description: What a run that measured nothing means for the rollout., type: string, enum: [fail, pass, wait], default: fail}
                  anyCaller: {description: Skips the check that the caller rolls out the tested workload and revision., type: boolean}
              pullRequest:
                description: Ends a tune with a pull request. The Secret plimsoll-git has the token.
                type: object
                required: [image, repository]
                properties:
                  image: {description: 'An image with git, and with helm if the workload comes from a chart.', type: string, minLength: 1, maxLength: 512}
                  repository: {description: The address to clone., type: string, maxLength: 512, pattern: '^https?://[^@\s]+$'}
                  path: {description: 'The folder or file to edit, as for apply --to. Without it, the whole repository.', type: string, maxLength: 512}
                  base: {description: 'The branch to merge into. Without it, the default one.', type: string, maxLength: 255}
                  chart: {description: 'The folder of the Helm chart, in the repository.', type: string, maxLength: 512}
                  values: {description: 'Files of Helm values, in the repository.', type: array, maxItems: 16, items: {type: string, maxLength: 512}}
                  release: {description: The name of the Helm release., type: string, maxLength: 53}
          status:
            type: object
            properties:
              nextRun: {description: When the schedule starts the next run., type: string, format: date-time}
              images: {description: The images that onNewImage saw last., type: array, items: {type: string}}
              imagesSeen: {description: How often it saw new ones., type: integer}
              lastRun: {description: The run that ended last., type: string}
              lastVerdict: {description: Its verdict., type: string}
              lastEnded: {description: When it ended., type: string, format: date-time}
              conditions:
                description: Valid has the mistakes of the test and its file. Passed is that of the last run that passed or failed.
{{- include "plimsoll.conditions" . }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: loadtestruns.plimsoll.dev
  labels: {app.kubernetes.io/part-of: plimsoll}
  annotations: {helm.sh/resource-policy: keep, argocd.argoproj.io/sync-options: "Prune=false,Delete=false"}
spec:
  group: plimsoll.dev
  scope: Namespaced
  names: {kind: LoadTestRun, plural: loadtestruns, singular: loadtestrun, shortNames: [ltr], categories: [plimsoll]}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Test, type: string, jsonPath: .spec.loadTest}
    - {name: Trigger, type: string, jsonPath: .spec.trigger}
    - {name: Phase, type: string, jsonPath: .status.phase}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    - {name: Message, type: string, jsonPath: .status.message}
    - {name: Images, type: string, priority: 1, jsonPath: .status.images}
    schema:
      openAPIV3Schema:
        description: One run of a LoadTest. Deleting it stops the run, and removes its report.
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [loadTest]
            x-kubernetes-validations:
            - {rule: self == oldSelf, message: a run can't be changed; create another}
            properties:
              loadTest: {description: 'The test, in this namespace.', type: string, maxLength: 253, pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'}
              trigger: {description: What made the run., type: string, enum: [Person, Schedule, NewImage, Gate], default: Person}
              templateHash: {description: Set by a gate. The run is refused if the workload has another Pod template when it starts or ends., type: string, maxLength: 64}
          status:
            type: object
            properties:
              phase: {description: 'Queued, Running, or the verdict: Passed, Failed, NotMeasured or Refused.', type: string}
              message: {description: 'What it waits for, what it does, or why it has this verdict.', type: string}
              warnings: {description: 'What to look into, even if the run has passed. At most 20.', type: array, items: {type: string}}
              mode: {description: That of the test when the run started., type: string}
              images: {description: Those that were tested., type: array, items: {type: string}}
              trials: {description: How many have ended., type: integer}
              values:
                description: The requests and limits that a tune found, or that were tested.
                type: array
                items:
                  type: object
                  properties:
                    container: {type: string}
                    cpuRequest: {type: string}
                    cpuLimit: {type: string}
                    memoryRequest: {type: string}
                    memoryLimit: {type: string}
              hitsPerSecond: {description: What one Pod handles; for capacity., type: string}
              baseline: {description: The last good check when the run started. It is compared with that if load and kind of node are the same., type: string}
              report: {description: The ConfigMap that "plimsoll report run/NAME" reads., type: string}
              pullRequest: {description: 'Its address, or why there is none.', type: string}
              job: {description: The Job. It is deleted when the run ends., type: string}
              jobUID: {type: string}
              started: {type: string, format: date-time}
              ended: {type: string, format: date-time}
              conditions:
                description: Finished is true with any verdict. Passed is unknown unless the run passed or failed.
{{- include "plimsoll.conditions" . }}
{{- end }}

{{- define "plimsoll.conditions" }}
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [type]
                items:
                  type: object
                  required: [type, status]
                  properties:
                    type: {type: string}
                    status: {type: string}
                    reason: {type: string}
                    message: {type: string}
                    observedGeneration: {type: integer}
                    lastTransitionTime: {type: string, format: date-time}
{{- end }}
