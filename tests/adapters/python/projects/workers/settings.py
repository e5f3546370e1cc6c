from scenario import URL

SECRET_KEY = "test"
INSTALLED_APPS = ["django_rq", "django_tasks", "django_tasks_rq"]
RQ_QUEUES = {"default": {"URL": URL}}
TASKS = {"default": {"BACKEND": "django_tasks_rq.RQBackend"}}
