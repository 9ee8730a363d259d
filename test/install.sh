#!/bin/bash
# install.sh TARGET: installs the programs for the tests of `make integration` or `make e2e`. It starts no server.
# A program that can't be installed does not end the run: its tests skip, and CI fails because of that skip.
set -uo pipefail
export PATH=$PATH:/usr/sbin
need=test/oracle/services/quiet-install.sh

cat <<'TEXT'
As root on Debian or Ubuntu, this target installs what is missing of these packages:
  for a cluster   gcc, iptables, iproute2, the CNI plugins, pkg-config and libseccomp
  servers         Prometheus, PostgreSQL, Redis, RabbitMQ and OpenSSH, none of which is started as a service
  runtimes        Java, Node.js, PHP, Gunicorn, Puma, Celery, Sidekiq, Active Job and Python's gRPC
  tools           Chromium, tmux, curl and ShellCheck
  for make e2e    nginx, nghttp2, MkDocs, JMeter, Locust, Artillery and k6
Your cache directory gets a Docker engine, Helm, the programs of a cluster, and the gRPC packages of Node.js.
TEXT

$need chromium chromium
$need tmux tmux
$need curl curl
$need shellcheck shellcheck
$need ip iproute2
$need iptables iptables
$need prometheus prometheus
$need pg_ctlcluster postgresql
$need sshd openssh-server openssh-client
$need javac default-jdk-headless
$need npm nodejs npm
$need php php-cli
$need gunicorn gunicorn
$need puma puma
test/workers/install.sh

if [ "$1" = e2e ]; then
  $need nginx nginx
  $need nghttpd nghttp2-server
  $need mkdocs mkdocs-material
  make loadtest-tools
fi
exit 0
