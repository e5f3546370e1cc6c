target:
  services: { db: postgres }
  tests: { run: python -m pytest }
  ignore: [usage]
