target:
  start: node web.js
  before: node ../migrate.js
  env: { FIXED: "${FIXED}", PORT: "{port}", DATABASE_URL: "{db}" }
  services: { db: postgres }
  write: 'POST /notes {"text": {value}}'
  read: GET /notes/{write.id}
