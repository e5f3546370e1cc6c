# Holds all that would tie a second project to a first one.
name: shop
x-node: &node
  image: localhost/bed/node:1
  pull_policy: never
  command: [node, /app/server.mjs]
services:
  web_app:
    build: .
    image: localhost/shop/web:1
    env_file: web.env
    restart: always
    ports: ["127.0.0.1:18080:3000"]
    networks: [front, back]
    volumes: ["uploads:/uploads"]
    depends_on:
      store: { condition: service_healthy }
  store:
    <<: *node
    container_name: shop-store
    mem_limit: 300m
    cpus: 1
    labels: { chaos: allowed }
    networks: [back]
    volumes: ["./server.mjs:/app/server.mjs:ro", "./data:/data", "cache:/cache"]
    healthcheck: { test: [CMD, nc, 127.0.0.1, "3000"], interval: 2s, start_period: 60s }
    depends_on:
      schema: { condition: service_completed_successfully }
  schema:
    <<: *node
    command: [sh, -c, 'echo "migrated in $$HOSTNAME" | tee -a /notes']
    network_mode: none
    volumes: ["./data/notes:/notes"]
  worker:
    <<: *node
    command: [sleep, "3600"]
    init: true
    deploy: { replicas: 2 }
    networks: [front]
    profiles: [workers]
networks:
  front: { name: shop-front, external: true }
  back: { name: shop-back, internal: true }
volumes:
  uploads: { name: shop-uploads, external: true }
  cache: { name: shop-cache }
