services:
  web:
    extends: { file: calls.yaml, service: web }
    user: "0"
    command: [node, /app/files.js]
    volumes: ["uploads:/uploads", "./notes:/notes"]
  db:
    extends: { file: calls.yaml, service: db }
volumes:
  uploads:
