target:
  start: node fixed.js
  before: node migrate.js
  env: { HOST: "{host}", PORT: "{port}", DATABASE_URL: "{db}" }
  services: { db: postgres }
  write: 'POST /notes {"text": {value}}'
  read: GET /notes/{write.id}
