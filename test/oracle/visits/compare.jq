# For each trial of a report: the objects and files that it counts as ok, and those of its load in the database.
def ok($name): .observation.load.kinds[] | select(.name == $name) | .ok_hits;
def seconds: sub("\\.[0-9]+"; "") | fromdate;

.trials[]? | select(.observation.load.hits > 0)
| (.observation.start | seconds) as $start
| ($start + .observation.window_ns / 1e9) as $stop
# A rehearsal just before the trial has created one object.
| ([$database[0][] | select(.[0] >= $start - 1 and .[0] <= $stop)] | max_by(.[1]) // [0, 0, 0])
  as [$at, $objects, $files]
| "  trial \(.number) \(.verdict.judgement) created \(ok("create")), database \($objects);"
  + " uploaded \(ok("upload")), database \($files): "
  + (if .observation.warmup_ns > 0 then "has a warm-up, which the report does not count"
     elif ok("create") == $objects and ok("upload") == $files then "equal"
     else "DIFFERENT" end)
