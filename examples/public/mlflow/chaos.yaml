# MLflow 3.19.0: pip install mlflow==3.19.0 psycopg2-binary, with the bin folder of that environment first in PATH.
target:
  name: mlflow
  start: mlflow server --host {host} --port {port} --workers 1 --backend-store-uri postgresql+psycopg2://{db.user}@{db.host}:{db.port}/{db.name} --artifacts-destination {data}/artifacts
  services: { db: postgres }
  env: { MLFLOW_DISABLE_TELEMETRY: "true", DO_NOT_TRACK: "true", MLFLOW_SERVER_ENABLE_JOB_EXECUTION: "false" }
  ready: GET /health
  startsWithin: 120s
  restarts: false
  reuse: true
  operations:
    run:
      write: 'POST /api/2.0/mlflow/runs/create {"experiment_id": "0", "run_name": {value}}'
      read: GET /api/2.0/mlflow/runs/get?run_id={run.run.info.run_id}
    batch:
      write: 'POST /api/2.0/mlflow/runs/log-batch {"run_id": "{run.run.info.run_id}", "params": [{"key": "p", "value": {value}}], "metrics": [{"key": "m", "value": 1, "timestamp": 1, "step": 1}], "tags": [{"key": "t", "value": {value}}]}'
      refused: 400
    model:
      write: 'POST /api/2.0/mlflow/registered-models/create {"name": {value}}'
      read: GET /api/2.0/mlflow/registered-models/get?name={model.registered_model.name}
    version: 'POST /api/2.0/mlflow/model-versions/create {"name": "{model.registered_model.name}", "source": "s3://models/m", "description": {value}}'
    delete: 'DELETE /api/2.0/mlflow/registered-models/delete {"name": "{model.registered_model.name}"}'
experiments: [races, calls]
