target:
  name: vendure
  start: node server.js
  before: node migrate.js
  reuse: true
  restarts: false
  startsWithin: 180s
  env: { PORT: "{port}", DATABASE_URL: "{db}", VENDURE_DISABLE_TELEMETRY: "true" }
  services: { db: postgres }
  traffic: { run: node traffic.js, env: { BASE_URL: "{url}" } }
experiments: [races, calls]
