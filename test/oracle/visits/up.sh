#!/bin/bash
# PLIMSOLL_CLUSTER=NAME up.sh: runs Redmine, WordPress and their database in the namespace "visits" of a test cluster,
# with the users of users.csv. It skips what is done. "kubectl delete namespace visits" removes everything.
set -euo pipefail
cd "$(dirname "$0")/../../.."
apps=test/oracle/apps
# shellcheck source=test/oracle/apps/cluster.sh
. $apps/cluster.sh
# shellcheck source=test/oracle/apps/load.sh
. $apps/load.sh
export NAMESPACE=visits

kubectl create namespace $NAMESPACE --dry-run=client -o yaml | kubectl apply -f -
for name in mariadb redmine wordpress; do load $apps/$name $NAMESPACE; done
kubectl create --dry-run=client -k test/oracle/visits -o json | jq '.items[]? // . | select(
  (.kind | IN("ConfigMap", "Secret")) or (.metadata.name | IN("mariadb", "redmine", "wordpress"))
)' | kubectl apply -f -
for name in redmine wordpress; do
  kubectl -n $NAMESPACE rollout status deploy/$name --timeout=15m
  $apps/$name/seed.sh
done

kubectl -n $NAMESPACE exec -i deploy/redmine -- env -C /usr/share/redmine ruby bin/rails runner -e production - <<'RUBY'
Rails.logger.level = :warn # it would list the mails about each new administrator
(1..8).each do |i|
  User.find_by(login: "writer#{i}") || User.create!(
    login: "writer#{i}", password: "only-for-tests", firstname: "Writer", lastname: i.to_s,
    mail: "writer#{i}@example.test", admin: true
  )
end
RUBY
kubectl -n $NAMESPACE exec -i deploy/wordpress -- php <<'PHP'
<?php
$_SERVER['HTTP_HOST'] = 'blog.example.test';
require '/usr/share/wordpress/wp-load.php';
foreach (range(1, 8) as $i) {
    wp_insert_user(['user_login' => "writer$i", 'user_pass' => 'only-for-tests', 'role' => 'author']);
}
PHP
