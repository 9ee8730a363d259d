#!/bin/bash
# rabbitmq.sh FOLDER HOST PORT [MANAGEMENT_PORT]: an empty RabbitMQ of Debian's package. It starts no epmd, which would outlive it.
set -euo pipefail
export HOME=$1 RABBITMQ_MNESIA_BASE=$1/data RABBITMQ_LOG_BASE=$1 RABBITMQ_LOGS=- RABBITMQ_NODENAME=test@localhost LANG=C.UTF-8
export RABBITMQ_CONFIG_FILE=$1/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=$1/plugins
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none +Q 4096 +P 32768
  -sname test@localhost -start_epmd false -dist_listen false -erl_epmd_port 25672'
printf 'listeners.tcp.1 = %s\nloopback_users = none\n' "$2:$3" >"$RABBITMQ_CONFIG_FILE"
if [ -n "${4:-}" ]; then
  printf 'management.tcp.ip = %s\nmanagement.tcp.port = %s\n' "$2" "$4" >>"$RABBITMQ_CONFIG_FILE"
  echo '[rabbitmq_management].' >"$RABBITMQ_ENABLED_PLUGINS_FILE"
fi
exec /usr/lib/rabbitmq/bin/rabbitmq-server
