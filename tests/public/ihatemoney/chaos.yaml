target:
  services: { db: postgres }
  tests:
    run: .venv/bin/python -m pytest -p no:cacheprovider --pyargs ihatemoney.tests.api_test
    env: { TESTING_SQLALCHEMY_DATABASE_URI: "{db}" }
