target:
  name: cards
  start: node cards.js
  services: { db: postgres }
  env: { PORT: "{port}", DATABASE_URL: "{db}", FIXED: "${FIXED:-0}" }
  traffic: { run: node e2e.js, env: { BASE_URL: "{url}" } }
