# Writes a row for each hit of any Locust test: locust -f locustfile.py,${LOCUST}
import csv
import os
import time

from locust import events

rows = open(os.environ["HITS"], "a", buffering=1, newline="")
write = csv.writer(rows, lineterminator="\n").writerow
write(["start", "duration", "ok", "name", "status", "error"])


@events.request.add_listener
def on_request(name, response_time, exception=None, response=None, start_time=None, **_):
    if response_time is None:  # Locust allows an event without a time; it is no hit
        return
    duration = response_time / 1000
    start = start_time or time.time() - duration
    status = getattr(response, "status_code", None) or ""
    write([f"{start:.6f}", f"{duration:.6f}", exception is None, name, status, exception or ""])
