<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="plimsoll harbour" tests="26" failures="3" skipped="0" time="312.000">
  <testsuite name="plimsoll harbour outcome" tests="22" failures="3" skipped="0" time="312.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour" name="outcome" time="0.000">
      <failure message="The check failed" type="regression">p50 response time 30% worse (20.1 ms → 26.2 ms), beyond the ±23.3% noise</failure>
      <system-out>p50 response time 30% worse (20.1 ms → 26.2 ms), beyond the ±23.3% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.rule" name="failed" time="0.000">
      <system-out>nothing found</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.rule" name="too-large: app" time="0.000">
      <system-out>too-large: memory of app: request 512Mi and limit 512Mi, but it used 109Mi at most (trials 1–4)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="p50 response time" time="0.000">
      <failure message="p50 response time 30% worse (20.1 ms → 26.2 ms), beyond the ±23.3% noise" type="regression"></failure>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="p99 response time" time="0.000">
      <failure message="p99 response time 30% worse (69.4 ms → 90.3 ms), beyond the ±23.2% noise" type="regression"></failure>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="failed hits" time="0.000">
      <system-out>failed requests 0 points more (0% → 0%), within the ±0.0508 points noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="throughput" time="0.000">
      <system-out>throughput 0% more (178/s → 178/s), within the ±2.28% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="start-up" time="0.000">
      <system-out>start-up 0% more (1.3 s → 1.3 s), within the ±56.9% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="app CPU per hit" time="0.000">
      <system-out>app CPU per request 0% more (2.52 ms → 2.52 ms), within the ±7.08% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="app throttled periods" time="0.000">
      <system-out>app throttled periods 0 points more (0% → 0%), within the ±1.26 points noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="app working set" time="0.000">
      <system-out>app working set 0% more (108Mi → 108Mi), within the ±7.11% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="proxy CPU per hit" time="0.000">
      <system-out>proxy CPU per request 0% more (200 µs → 200 µs), within the ±7.03% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="proxy throttled periods" time="0.000">
      <system-out>proxy throttled periods 0 points more (0% → 0%), within the ±1.26 points noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.baseline" name="proxy working set" time="0.000">
      <system-out>proxy working set 0% more (18Mi → 18Mi), within the ±6.99% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="soak: p99 &lt; 200ms" time="93.000">
      <system-out>91.3 ms, allowed 200 ms (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="soak: errors &lt; 0.1%" time="93.000">
      <system-out>0%, allowed 0.1% (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="soak: oom_kills &lt;= 0" time="93.000">
      <system-out>0, allowed 0 (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="soak: restarts &lt;= 0" time="93.000">
      <system-out>0, allowed 0 (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="ramp: p99 &lt; 200ms" time="63.000">
      <system-out>92 ms, allowed 200 ms (trial 4)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="ramp: errors &lt; 0.1%" time="63.000">
      <system-out>0%, allowed 0.1% (trial 4)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="ramp: oom_kills &lt;= 0" time="63.000">
      <system-out>0, allowed 0 (trial 4)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="ramp: restarts &lt;= 0" time="63.000">
      <system-out>0, allowed 0 (trial 4)</system-out>
    </testcase>
  </testsuite>
  <testsuite name="plimsoll harbour trials" tests="4" failures="0" skipped="0" time="312.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour.trials" name="trial 1: confirming soak" time="93.000">
      <system-out>passed: every SLO met; p99 92.8 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 2: short scenario" time="63.000">
      <system-out>passed: every SLO met; p99 85.1 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 3: confirming soak" time="93.000">
      <system-out>passed: every SLO met; p99 91.3 ms (SLO 200 ms)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 4: short scenario" time="63.000">
      <system-out>passed: every SLO met; p99 92 ms (SLO 200 ms)</system-out>
    </testcase>
  </testsuite>
</testsuites>
