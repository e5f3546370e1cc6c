target:
  name: kinto
  start: .venv/bin/kinto start --ini kinto.ini --port {port}
  before: .venv/bin/kinto migrate --ini kinto.ini
  reuse: true
  restarts: false
  ready: GET /v1/
  env:
    KINTO_STORAGE_URL: &database "postgresql+psycopg2://{db.user}@{db.host}:{db.port}/{db.name}"
    KINTO_PERMISSION_URL: *database
  services: { db: postgres }
  traffic:
    run: .venv/bin/python traffic.py {url}
    skip: [POST /v1/__flush__]
experiments: [races, calls]
