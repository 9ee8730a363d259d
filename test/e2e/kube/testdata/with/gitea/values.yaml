# The test cluster has no storage class, so a deployed database needs false.
persistence: true
# SQL that the release runs after Gitea's own migrations.
migration: SELECT 1
