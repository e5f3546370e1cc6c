target:
  name: parse-server
  start: node node_modules/parse-server/bin/parse-server --appId test --masterKey only-for-this-test --databaseURI {db} --host 127.0.0.1 --port {port}
  env: { PARSE_SERVER_LOGS_FOLDER: "{data}", PARSE_SERVER_CLOUD: "${PLANT:-}" }
  services: { db: postgres }
  ready: GET /parse/health
  startsWithin: 90s
  restarts: false
  traffic:
    run: node traffic.js
    env: { BASE_URL: "{url}", MASTER_KEY: only-for-this-test, ORDER: "${ORDER:-written}" }
    # The server keeps its schemas in memory, where no rewind reaches.
    skip: [POST /parse/schemas]
experiments: [races, calls]
