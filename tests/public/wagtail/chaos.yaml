target:
  services: { db: postgres }
  tests:
    run: >-
      .venv/bin/python -m django test --settings wagtail.test.settings --noinput
      wagtail.admin.tests.pages.test_edit_page.TestPageSubscriptionSettings
