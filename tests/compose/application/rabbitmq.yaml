# The bed has no images of RabbitMQ and PostgreSQL, so their programs come from the machine.
x-node: &node
  image: localhost/bed/node:1
  pull_policy: never
  stop_signal: SIGKILL
x-credits: &credits
  <<: *node
  volumes: ["${ROOT}/tests/calls:/app:ro", "${ROOT}/node_modules:/node_modules:ro"]
  environment:
    BUG: ${BUG}
    LISTEN_ON: 0.0.0.0
    PORT: 3000
    AMQP_URL: amqp://mq
    DATABASE_URL: postgres://postgres@db/postgres
  depends_on:
    db: { condition: service_healthy }
    mq: { condition: service_healthy }
x-debian: &debian
  <<: *node
  user: "65534"
  volumes: ["/usr:/usr:ro", "/lib:/lib:ro", "/etc/passwd:/etc/passwd:ro"]
services:
  web:
    <<: *credits
    command: [sh, -c, node /app/credits.mjs migrate && exec node /app/credits.mjs server]
  worker:
    <<: *credits
    command: [node, /app/credits.mjs, worker]
  db:
    <<: *debian
    command:
      - sh
      - -c
      - >-
        cd /usr/lib/postgresql/*/bin; ./initdb --no-sync -A trust -U postgres /data/db;
        echo host all all all trust >>/data/db/pg_hba.conf; exec ./postgres -D /data/db -k /tmp -h 0.0.0.0 -F
    healthcheck: { test: [CMD, grep, -q, ready, /data/db/postmaster.pid], interval: 1s, start_period: 60s }
  mq:
    <<: *debian
    command: [sh, -c, echo loopback_users = none >/data/rabbitmq.conf; exec /usr/lib/rabbitmq/bin/rabbitmq-server]
    environment:
      HOME: /data
      RABBITMQ_NODENAME: rabbit@localhost
      RABBITMQ_CONFIG_FILE: /data/rabbitmq.conf
      RABBITMQ_ENABLED_PLUGINS_FILE: /data/plugins
      RABBITMQ_MNESIA_BASE: /data/db
      RABBITMQ_LOG_BASE: /data
    healthcheck: { test: [CMD-SHELL, "netstat -ltn | grep -q ':5672 '"], interval: 1s, start_period: 90s }
