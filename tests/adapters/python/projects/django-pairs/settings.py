SECRET_KEY = "test"
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes", "django.contrib.sessions", "club"]
MIDDLEWARE = [
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
]
ROOT_URLCONF = "club.views"
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "club.sqlite"}}
MIGRATION_MODULES = dict.fromkeys(["auth", "contenttypes", "sessions"])
