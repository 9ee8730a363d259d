<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="plimsoll harbour" tests="38" failures="4" skipped="3" time="700.000">
  <testsuite name="plimsoll harbour outcome" tests="5" failures="0" skipped="0" time="700.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour" name="outcome" time="0.000">
      <system-out>every scenario passed at exactly these limits, on fresh replicas; the soak is trial 11; memory was watched for only 1 min 30 s, so slower growth is not ruled out</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="p99 &lt; 200ms" time="93.000">
      <system-out>101 ms, allowed 200 ms (trial 11)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="errors &lt; 0.1%" time="93.000">
      <system-out>0%, allowed 0.1% (trial 11)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="oom_kills &lt;= 0" time="93.000">
      <system-out>0, allowed 0 (trial 11)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="restarts &lt;= 0" time="93.000">
      <system-out>0, allowed 0 (trial 11)</system-out>
    </testcase>
  </testsuite>
  <testsuite name="plimsoll harbour trials" tests="11" failures="0" skipped="1" time="700.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour.trials" name="trial 1: generous limits" time="63.000">
      <system-out>passed: every SLO met; p99 37 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 2: app CPU limit 2000m → 306m" time="63.000">
      <system-out>passed: every SLO met; p99 94.5 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 3: app CPU limit 306m → 255m" time="63.000">
      <system-out>passed: every SLO met; p99 144 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 4: app CPU limit 255m → 232m" time="63.000">
      <skipped message="the generator was throttled by its own CPU quota in 41 of 350 periods"></skipped>
      <system-out>inconclusive: the generator was throttled by its own CPU quota in 41 of 350 periods</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 5: app CPU limit 255m → 232m" time="63.000">
      <system-out>failed: app was throttled in 53% of periods at 232m, using 82% of it; p99 297 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 6: app memory limit 1024Mi → 94Mi" time="63.000">
      <system-out>passed: every SLO met; p99 101 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 7: app memory limit 94Mi → 82Mi" time="63.000">
      <system-out>passed: every SLO met; p99 102 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 8: app memory limit 82Mi → 72Mi" time="40.000">
      <system-out>failed: app (replica 1) was OOM-killed after 36 s at a memory limit of 72Mi</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 9: scenario ramp" time="63.000">
      <system-out>passed: every SLO met; p99 98 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 10: burst" time="63.000">
      <system-out>passed: it recovered at once after a burst of 400/s for 5 s</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 11: confirming soak" time="93.000">
      <system-out>passed: every SLO met; p99 101 ms (SLO 200 ms)</system-out>
    </testcase>
  </testsuite>
  <testsuite name="plimsoll harbour compat" tests="22" failures="4" skipped="2" time="700.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour.compat" name="R1: an HPA and a VPA on the same resource" time="0.000">
      <failure message="HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m, spec.metrics[0].resource.target.averageUtilization: 100: HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m scales on CPU utilization, and VerticalPodAutoscaler web changes the request of app: at a target of 100% each change multiplies the replicas by 0.87, down to minReplicas 2, while the request rises (only targets from 79% to 97% are stable); take CPU from the VPA for these containers, or scale on requests per second instead" type="R1">HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m, spec.metrics[0].resource.target.averageUtilization: 100: HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m scales on CPU utilization, and VerticalPodAutoscaler web changes the request of app: at a target of 100% each change multiplies the replicas by 0.87, down to minReplicas 2, while the request rises (only targets from 79% to 97% are stable); take CPU from the VPA for these containers, or scale on requests per second instead</failure>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R2: an HPA on an average value of what a VPA controls" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R3: an HPA that can never scale out" time="0.000">
      <failure message="HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m, spec.metrics[0].resource.target.averageUtilization: 100: HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m can never scale out: it acts above 100% × 1.1 = 110% of the CPU request, and the limit of 372m lets a Pod use no more than 109% of its request of 340m; the CPU limit throttles it first; lower the target, or raise the limit above the request" type="R3">HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m, spec.metrics[0].resource.target.averageUtilization: 100: HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m can never scale out: it acts above 100% × 1.1 = 110% of the CPU request, and the limit of 372m lets a Pod use no more than 109% of its request of 340m; the CPU limit throttles it first; lower the target, or raise the limit above the request</failure>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R4: a changed request moves the HPA&#39;s scale-out point" time="0.000">
      <system-out>warning: HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m, spec.metrics[0].resource.target.averageUtilization: 100: the CPU request changes from 500m to 340m, so the same load asks for 1.47 times the replicas (2 → 3 at minReplicas; 8 → 12 at maxReplicas, capped at 8), and scaling begins at 340m per Pod instead of 500m; set the target to 76%, which fits the tested load; 147% would keep the scale-out point; or use an average value of 500m, which does not depend on the request</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R5: an HPA that scales too late" time="0.000">
      <system-out>warning: HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m, spec.metrics[0].resource.target.averageUtilization: 100: HorizontalPodAutoscaler web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m adds a Pod at 125/s per Pod, and a Pod was tested up to 100/s: a peak of 900/s needs the next Pod by 94.7/s; scale out earlier: lower the target</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R6: a request that the HPA needs is missing" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R7: replica bounds against quota, nodes and the VPA" time="0.000">
      <skipped message="resourcequotas forbidden"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R8: a VPA or webhook that overrides the settings" time="0.000">
      <failure message="VerticalPodAutoscaler web, spec.updatePolicy.updateMode: Recreate: VerticalPodAutoscaler web in mode Recreate may change container app in running Pods, once a minute, and in new ones: CPU request below 340m, CPU limit in proportion, memory request below 77Mi and memory limit in proportion; that overwrites what the trials found; bound it by these requests and limits, with RequestsOnly; or set its mode to Off" type="R8">VerticalPodAutoscaler web, spec.updatePolicy.updateMode: Recreate: VerticalPodAutoscaler web in mode Recreate may change container app in running Pods, once a minute, and in new ones: CPU request below 340m, CPU limit in proportion, memory request below 77Mi and memory limit in proportion; that overwrites what the trials found; bound it by these requests and limits, with RequestsOnly; or set its mode to Off</failure>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R9: settings outside what the VPA allows" time="0.000">
      <failure message="VerticalPodAutoscaler web, spec.resourcePolicy: none: the memory request of app is 77Mi, and the VPA&#39;s recommender never recommends less than 250Mi for a Pod, 250Mi for each of 1 container: VerticalPodAutoscaler web raises it to 250Mi; let the VPA allow what the workload needs" type="R9">VerticalPodAutoscaler web, spec.resourcePolicy: none: the memory request of app is 77Mi, and the VPA&#39;s recommender never recommends less than 250Mi for a Pod, 250Mi for each of 1 container: VerticalPodAutoscaler web raises it to 250Mi; let the VPA allow what the workload needs</failure>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R10: limits that grow with the VPA&#39;s requests" time="0.000">
      <system-out>warning: VerticalPodAutoscaler web, spec.resourcePolicy: not set: the CPU limit of app is 1.09 times its request and grows with it: VerticalPodAutoscaler web has no maxAllowed, so nothing bounds the limit; let the VPA change requests only&#xA;warning: VerticalPodAutoscaler web, spec.resourcePolicy: not set: the memory limit of app is 1.01 times its request and grows with it: VerticalPodAutoscaler web has no maxAllowed, so nothing bounds the limit; let the VPA change requests only</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R11: settings against LimitRanges" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R12: a rollout against ResourceQuotas" time="0.000">
      <skipped message="resourcequotas forbidden"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R13: a changed QoS class" time="0.000">
      <system-out>warning: Deployment web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m, status.qosClass: Guaranteed: with the recommended settings its Pods are Burstable instead of Guaranteed: a node that is out of memory kills them sooner; exclusive CPUs of a static CPU manager are lost; to stay Guaranteed, request what the limits allow</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R14: what a resize in place can&#39;t do" time="0.000">
      <system-out>info: Deployment web&lt;script&gt;alert(1)&lt;/script&gt;|`x`\x1b[31m, spec.template.spec.containers[app].resources.limits.memory: 256Mi: container app: a resize in place lowers the memory limit to 78Mi only while the container uses less, page cache included, and a spike may be OOM-killed; lower memory limits by a rollout</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.compat" name="R15: a disruption budget that allows no disruption" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R16: two autoscalers on one workload" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R17: sidecars and init containers that a VPA sees differently" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R18: replicas or settings that GitOps will revert" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R19: an HPA on memory that is never released" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R20: runtime settings that contradict the limits" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R21: probes that end a slow start" time="0.000"></testcase>
    <testcase classname="plimsoll.harbour.compat" name="R22: resources of the Pod as a whole" time="0.000"></testcase>
  </testsuite>
</testsuites>
