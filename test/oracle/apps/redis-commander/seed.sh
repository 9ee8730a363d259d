#!/bin/sh
# 100 hashes with 20 fields each.
set -eu
kubectl -n "${NAMESPACE:-apps}" exec redis-0 -- redis-cli eval '
  for crane = 1, 100 do
    for load = 1, 20 do
      redis.call("HSET", "crane-" .. crane, "load-" .. load, string.rep("cargo ", 10))
    end
  end' 0
