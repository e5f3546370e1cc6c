target:
  name: better-auth
  start: node server.js
  before: node migrate.js
  reuse: true
  env: { PORT: "{port}", DATABASE_URL: "{db}", MAIL_URL: "{mail}", PUBLIC_URL: "{traffic.url}", PLANT: "${PLANT:-}" }
  services: { db: postgres, mail: "node mail.js {port}" }
  messages: [mail]
  traffic: { run: node traffic.js, env: { BASE_URL: "{url}", MAIL_URL: "{mail}", ORDER: "${ORDER:-written}" } }
experiments: [races, calls]
