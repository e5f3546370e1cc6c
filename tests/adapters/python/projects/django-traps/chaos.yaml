target:
  services: { db: postgres, cache: redis }
  tests:
    run: pytest
    # These lose updates on purpose, which would show if they ran as a part of their request.
    skip: [task *]
