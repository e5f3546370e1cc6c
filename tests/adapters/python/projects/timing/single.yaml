target:
  singleProcess: true
  services: { db: postgres, redis: redis }
  tests: { run: python -m pytest }
