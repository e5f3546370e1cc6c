target:
  name: placement
  start: .venv/bin/gunicorn --threads 4 --no-control-socket --bind {host}:{port} placement.wsgi.api:application
  before: .venv/bin/placement-manage --config-file placement.conf db sync
  reuse: true
  restarts: false
  ready: GET /
  startsWithin: 90s
  env:
    OS_PLACEMENT_CONFIG_DIR: .
    OS_PLACEMENT_DATABASE__CONNECTION: "postgresql+psycopg2://{db.user}@{db.host}:{db.port}/{db.name}"
  services: { db: postgres }
  traffic: { run: ".venv/bin/python traffic.py {url} {db}" }
experiments: [races, calls]
