#!/bin/sh
# 1,000 parcels.
set -eu
kubectl -n "${NAMESPACE:-apps}" exec redis-0 -- redis-cli eval '
  for i = 1, 1000 do
    redis.call("HSET", "parcel-" .. i, "pier", i % 5 + 1, "ship", "Seagull " .. i, "note", string.rep("cargo ", 50))
  end' 0
