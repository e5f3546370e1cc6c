SECRET_KEY = "test"
INSTALLED_APPS = ["cards"]
ROOT_URLCONF = "cards.views"
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "cards.sqlite"}}
