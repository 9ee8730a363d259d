#!/bin/sh
# Redmine's default data, then a project.
set -eu
kubectl -n "${NAMESPACE:-apps}" exec -i deploy/redmine -- \
  env -C /usr/share/redmine ruby bin/rails runner -e production - <<RUBY
exit if Project.exists?
Redmine::DefaultData::Loader.load("en") if Redmine::DefaultData::Loader.no_data?
$(cat test/oracle/apps/redmine/seed.rb)
RUBY
