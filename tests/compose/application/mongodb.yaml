# A replica set with a login. The bed has no image of MongoDB, so its programs come from the machine.
x-node: &node
  image: localhost/bed/node:1
  pull_policy: never
  volumes: [".:/app:ro", "${MODULES}:/node_modules:ro", "${MONGODB}:/mongodb:ro", "/lib:/lib:ro"]
services:
  web:
    <<: *node
    command: [node, /app/counters.js]
    environment:
      FIXED: ${FIXED}
      MONGODB_URL: mongodb://root:Zq81mmTr7kLw@db:27017/shop?authSource=admin&replicaSet=rs&compressors=zlib
    depends_on:
      db: { condition: service_healthy }
  db:
    <<: *node
    command:
      - sh
      - -c
      - >-
        umask 77; echo onlyForThisTest >/tmp/key; (node /app/mongodb-setup.js && touch /tmp/ready) &
        exec /mongodb/bin/mongod --dbpath /data --bind_ip_all --replSet rs --keyFile /tmp/key --quiet
    stop_signal: SIGKILL
    environment: { MONGO_INITDB_ROOT_USERNAME: root, MONGO_INITDB_ROOT_PASSWORD: Zq81mmTr7kLw }
    healthcheck: { test: [CMD, test, -e, /tmp/ready], interval: 1s, start_period: 60s }
