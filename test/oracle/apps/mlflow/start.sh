#!/bin/sh
# The tracking server of MLflow, with two workers and without background jobs.
set -eu
export MLFLOW_DISABLE_TELEMETRY=true MLFLOW_SERVER_ENABLE_JOB_EXECUTION=false HOME=/tmp
cd /tmp
cp /.cache/oracle/app-mlflow/mlflow.db .
exec /.cache/oracle/app-mlflow/bin/python -m mlflow server --host 0.0.0.0 --port 8080 --workers 2 \
  --allowed-hosts '*' --backend-store-uri sqlite:////tmp/mlflow.db --artifacts-destination /tmp/artifacts
