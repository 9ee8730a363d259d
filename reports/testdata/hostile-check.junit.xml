<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="plimsoll harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" tests="38" failures="3" skipped="12" time="312.000">
  <testsuite name="plimsoll harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d outcome" tests="34" failures="3" skipped="12" time="312.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" name="outcome" time="0.000">
      <failure message="The check failed" type="regression">p50 response time 30% worse (20.1 ms → 26.2 ms), beyond the ±23.3% noise&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</failure>
      <system-out>p50 response time 30% worse (20.1 ms → 26.2 ms), beyond the ±23.3% noise&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.rule" name="failed" time="0.000">
      <system-out>nothing found</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.rule" name="too-large: app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>too-large: memory of app: request 512Mi and limit 512Mi, but it used 109Mi at most&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d (trials 1–4)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d p50 response time&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <failure message="&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d p50 response time&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 30% worse (0.0201/s → 0.0262/s), beyond the ±23.3% noise" type="regression"></failure>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d p99 response time&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <failure message="&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d p99 response time&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 30% worse (0.0694/s → 0.0903/s), beyond the ±23.2% noise" type="regression"></failure>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d failed hits&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d failed hits&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 0% more (0/s → 0/s), within the ±0.0508% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d throughput&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d throughput&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 0% more (178/s → 178/s), within the ±2.28% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d start-up&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d start-up&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 0% more (1.3/s → 1.3/s), within the ±56.9% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d CPU per hit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d CPU per hit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 0% more (0.00252/s → 0.00252/s), within the ±7.08% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d throttled periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d throttled periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 0% more (0/s → 0/s), within the ±1.26% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d working set&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>app&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d working set&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 0% more (112983149/s → 112983149/s), within the ±7.11% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="proxy&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d CPU per hit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>proxy&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d CPU per hit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 0% more (0.0002/s → 0.0002/s), within the ±7.03% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="proxy&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d throttled periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>proxy&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d throttled periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 0% more (0/s → 0/s), within the ±1.26% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.baseline" name="proxy&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d working set&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="0.000">
      <system-out>proxy&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d working set&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d 0% more (18874368/s → 18874368/s), within the ±6.99% noise</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: p99 &lt; 200ms&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <system-out>91.3 ms, allowed 200 ms (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: errors &lt; 0.1%&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <system-out>0%, allowed 0.1% (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: oom_kills &lt;= 0&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <system-out>0, allowed 0 (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: restarts &lt;= 0&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <system-out>0, allowed 0 (trial 3)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: app memory peak / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: app CPU usage / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: app throttled periods / periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: proxy memory peak / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: proxy CPU usage / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="soak&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: proxy throttled periods / periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="93.000">
      <skipped message="not known in trial 3: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: p99 &lt; 200ms&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <system-out>92 ms, allowed 200 ms (trial 4)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: errors &lt; 0.1%&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <system-out>0%, allowed 0.1% (trial 4)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: oom_kills &lt;= 0&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <system-out>0, allowed 0 (trial 4)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: restarts &lt;= 0&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <system-out>0, allowed 0 (trial 4)</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: app memory peak / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 4: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: app CPU usage / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 4: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: app throttled periods / periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 4: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: proxy memory peak / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 4: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: proxy CPU usage / limit&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 4: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.slo" name="ramp&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d: proxy throttled periods / periods&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d" time="63.000">
      <skipped message="not known in trial 4: &lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d"></skipped>
    </testcase>
  </testsuite>
  <testsuite name="plimsoll harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d trials" tests="4" failures="0" skipped="0" time="312.000" timestamp="2026-03-14T09:26:53">
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.trials" name="trial 1: confirming soak" time="93.000">
      <system-out>passed: every SLO met; p99 92.8 ms (SLO 200 ms)&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.trials" name="trial 2: short scenario" time="63.000">
      <system-out>passed: every SLO met; p99 85.1 ms (SLO 200 ms)&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.trials" name="trial 3: confirming soak" time="93.000">
      <system-out>passed: every SLO met; p99 91.3 ms (SLO 200 ms)&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
    <testcase classname="plimsoll.harbour&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d.trials" name="trial 4: short scenario" time="63.000">
      <system-out>passed: every SLO met; p99 92 ms (SLO 200 ms)&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;\x1b[31m|`\x0a::error::=1+1\u202e&#39;&#34;\x0d</system-out>
    </testcase>
  </testsuite>
</testsuites>
