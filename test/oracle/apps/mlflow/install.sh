#!/bin/sh
# The database is part of the image. It has 100 experiments.
set -eu
folder=.cache/oracle/app-mlflow
test/oracle/services/conda-install.sh $folder mlflow=3.10.1 python=3.12
if [ -e $folder/mlflow.db ]; then exit 0; fi
rm -f $folder/new.db
MLFLOW_DISABLE_TELEMETRY=true $folder/bin/python -c '
import sys, mlflow
client = mlflow.MlflowClient("sqlite:///" + sys.argv[1])
for i in range(100):
    client.create_experiment(f"crane-{i}", f"mlflow-artifacts:/{i}", {"pier": str(i % 5)})' "$PWD/$folder/new.db"
mv $folder/new.db $folder/mlflow.db
