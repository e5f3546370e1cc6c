target:
  start: node memory.js
  services: { db: postgres }
  env: { PORT: "{port}", DATABASE_URL: "{db}" }
  traffic:
    run: node client.js {url} POST:/cached GET:/cached POST:/plain POST:/flushed POST:/once POST:/skipped POST:/numbered POST:/limited
    restartOnRewind: ${RESTART:-false}
