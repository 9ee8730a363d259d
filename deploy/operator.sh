#!/bin/sh
# Prints operator.yaml, which is what the chart makes for all namespaces:  deploy/operator.sh > deploy/operator.yaml
set -eu
cat <<'END'
# The operator, for all namespaces: docs/operator.md. operator.sh writes this file from the chart.
apiVersion: v1
kind: Namespace
metadata:
  name: plimsoll
  labels: {pod-security.kubernetes.io/enforce: restricted}
END
helm template plimsoll "$(dirname "$0")/chart" --namespace plimsoll --set operator.enabled=true,operator.allNamespaces=true \
	--show-only templates/operator-kinds.yaml --show-only templates/operator-roles.yaml --show-only templates/operator.yaml | grep -v '^# Source: '
