target:
  start: node memory.js
  services: { db: postgres }
  env: { PORT: "{port}", DATABASE_URL: "{db}" }
  # Otherwise the run would try a restart by itself.
  restarts: ${RESTART:-false}
  traffic:
    run: node client.js {url} POST:/cached GET:/cached POST:/plain POST:/flushed POST:/once POST:/skipped POST:/numbered POST:/limited
    restartOnRewind: ${RESTART:-false}
