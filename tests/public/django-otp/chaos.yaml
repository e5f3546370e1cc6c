target:
  services: { db: postgres }
  tests:
    run: >-
      .venv/bin/python -m django test --settings site_of_tests --noinput
      django_otp.tests.LoginViewTestCase.test_authenticate django_otp.tests.LoginViewTestCase.test_verify
