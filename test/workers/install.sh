#!/bin/bash
# Installs the brokers and workers of these tests, and starts no service. Run it at the top of the repository.
set -euo pipefail
install=test/oracle/services/quiet-install.sh
$install redis-server redis-server
$install /usr/lib/rabbitmq/bin/rabbitmq-server rabbitmq-server
$install /usr/bin/celery celery python3-redis
$install /usr/bin/sidekiq ruby-sidekiq
[ -d /usr/share/doc/ruby-activejob ] || $install ruby-activejob ruby-activejob
