import os

import django
import on_rq
from django_tasks import task
from scenario import work

WORKER = "django rqworker --job-class django_tasks_rq.Job --skip-checks"

os.environ["DJANGO_SETTINGS_MODULE"] = "settings"
django.setup()

holds_message, expire_claims = on_rq.holds_message, on_rq.expire_claims


@task(takes_context=True)
def job(context, is_marker):
    work(is_marker, {"context": context}, {})


def send(is_marker):
    return job.enqueue(is_marker).id
