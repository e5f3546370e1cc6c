target:
  services: { db: postgres }
  tests: { run: python -m pytest }
  outside: { "127.0.0.1:4010": stub }
