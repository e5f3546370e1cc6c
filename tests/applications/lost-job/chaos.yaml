target:
  start: node web.js
  before: node ../migrate.js
  env: { FIXED: "${FIXED}", PORT: "{port}", DATABASE_URL: "{db}", REDIS_URL: "{queue}" }
  services: { db: postgres, queue: redis, worker: node worker.js }
  write: 'POST /notes {"text": {value}}'
  read: GET /notes/{write.id}
  promises: { becomes: { state: indexed } }
