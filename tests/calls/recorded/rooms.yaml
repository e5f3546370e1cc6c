target:
  start: node rooms.js
  services: { db: mysql }
  env: { BUG: "${BUG}", PORT: "{port}", DATABASE_URL: "{db}" }
  traffic:
    run: |
      node client.js {url} POST:/rooms PUT:/rooms/1/guests/ann PUT:/rooms/1/guests/bob PUT:/rooms/1/guests/eve GET:/rooms/1
      node client.js {url} POST:/rooms POST:/rooms/2/close PUT:/rooms/2/guests/ann GET:/rooms/2
