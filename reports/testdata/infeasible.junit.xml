<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="plimsoll harbour" tests="8" failures="3" skipped="2" time="12.000">
  <testsuite name="plimsoll harbour outcome" tests="5" failures="3" skipped="2" time="12.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour" name="outcome" time="0.000">
      <failure message="No allowed limit passes" type="infeasible">it fails even with the largest limits allowed, app CPU 2000m, app memory 40Mi: app (replica 0) was OOM-killed before it was Ready, at a memory limit of 40Mi</failure>
      <system-out>it fails even with the largest limits allowed, app CPU 2000m, app memory 40Mi: app (replica 0) was OOM-killed before it was Ready, at a memory limit of 40Mi</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="p99 &lt; 200ms" time="4.000">
      <skipped message="not known in trial 3: the outcome of its requests is not known"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="errors &lt; 0.1%" time="4.000">
      <skipped message="not known in trial 3: the outcome of its requests is not known"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="oom_kills &lt;= 0" time="4.000">
      <failure message="2, allowed 0 (trial 3)" type="oom_kills"></failure>
    </testcase>
    <testcase classname="plimsoll.harbour.slo" name="restarts &lt;= 0" time="4.000">
      <failure message="2, allowed 0 (trial 3)" type="restarts"></failure>
    </testcase>
  </testsuite>
  <testsuite name="plimsoll harbour trials" tests="3" failures="0" skipped="0" time="12.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour.trials" name="trial 1: generous limits" time="4.000">
      <system-out>failed: app (replica 0) was OOM-killed before it was Ready, at a memory limit of 40Mi</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 2: generous limits" time="4.000">
      <system-out>failed: app (replica 0) was OOM-killed before it was Ready, at a memory limit of 40Mi</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour.trials" name="trial 3: generous limits" time="4.000">
      <system-out>failed: app (replica 0) was OOM-killed before it was Ready, at a memory limit of 40Mi</system-out>
    </testcase>
  </testsuite>
</testsuites>
