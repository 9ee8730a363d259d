<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="plimsoll harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" tests="16" failures="0" skipped="7" time="315.000">
  <testsuite name="plimsoll harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d outcome" tests="11" failures="0" skipped="6" time="315.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" name="outcome" time="0.000">
      <system-out>every scenario passed at exactly these limits, on fresh replicas; the soak is trial 11; memory was watched for only 1 min 30 s, so slower growth is not ruled out&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="p99 &lt; 200ms&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <system-out>144 ms, allowed 200 ms (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="errors &lt; 0.1%&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <system-out>0%, allowed 0.1% (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="oom_kills &lt;= 0&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <system-out>0, allowed 0 (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="restarts &lt;= 0&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <system-out>0, allowed 0 (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="app memory peak / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="app CPU usage / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="app throttled periods / periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="proxy memory peak / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="proxy CPU usage / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="proxy throttled periods / periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
  </testsuite>
  <testsuite name="plimsoll harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d trials" tests="5" failures="0" skipped="1" time="315.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.trials" name="trial 1: generous limits" time="63.000">
      <system-out>passed: every SLO met; p99 37 ms (SLO 200 ms)&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.trials" name="trial 2: app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d CPU limit 2000m → 306m" time="63.000">
      <system-out>passed: every SLO met; p99 94.5 ms (SLO 200 ms)&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.trials" name="trial 3: app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d CPU limit 306m → 255m" time="63.000">
      <system-out>passed: every SLO met; p99 144 ms (SLO 200 ms)&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.trials" name="trial 4: app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d CPU limit 255m → 232m" time="63.000">
      <skipped message="the generator was throttled by its own CPU quota in 41 of 350 periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
      <system-out>inconclusive: the generator was throttled by its own CPU quota in 41 of 350 periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.trials" name="trial 5: app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d CPU limit 255m → 232m" time="63.000">
      <system-out>failed: app was throttled in 53% of periods at 232m, using 82% of it; p99 297 ms (SLO 200 ms)&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
  </testsuite>
</testsuites>
