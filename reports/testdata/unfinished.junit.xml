<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="plimsoll harbour" tests="5" failures="0" skipped="2" time="252.000">
  <testsuite name="plimsoll harbour outcome" tests="1" failures="0" skipped="1" time="252.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour" name="outcome" time="0.000">
      <skipped message="The search has not ended"></skipped>
    </testcase>
  </testsuite>
  <testsuite name="plimsoll harbour trials" tests="4" failures="0" skipped="1" time="252.000" timestamp="2026-03-14T09:26:53">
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
  </testsuite>
</testsuites>
