target:
  start: node web.js
  before: node ../migrate.js
  env: { FIXED: "${FIXED}", PORT: "{port}", DATABASE_URL: "{db}", REDIS_URL: "{cache}" }
  services: { db: postgres, cache: redis }
  write: 'POST /notes {"text": {value}}'
  read: GET /notes/{write.id}
  promises: { without: { cache: [read, write] } }
