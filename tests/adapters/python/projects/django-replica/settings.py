SECRET_KEY = "test"
INSTALLED_APPS = ["django.contrib.postgres", "cards"]
ROOT_URLCONF = "cards.views"
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
_FILE = {"ENGINE": "django.db.backends.sqlite3", "NAME": "cards.sqlite"}
DATABASES = {
    "default": dict(_FILE),
    **{alias: {**_FILE, "TEST": {"MIRROR": "default"}} for alias in ("replica", "twin")},
}
