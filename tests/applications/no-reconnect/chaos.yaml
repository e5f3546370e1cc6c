target:
  start: ../venv/bin/gunicorn --threads 4 web:app --bind 127.0.0.1:{port}
  before: node ../migrate.js
  env: { FIXED: "${FIXED}", PORT: "{port}", DATABASE_URL: "{db}" }
  services: { db: postgres }
  write: 'POST /notes {"text": {value}}'
  read: GET /notes/{write.id}
