<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="plimsoll harbour" tests="16" failures="0" skipped="1" time="700.000">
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
</testsuites>
