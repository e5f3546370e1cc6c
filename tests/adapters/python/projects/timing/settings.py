import os
from urllib.parse import urlparse

url = urlparse(os.environ["DATABASE_URL"])
primary = {
    "ENGINE": "django.db.backends.postgresql",
    "NAME": url.path[1:],
    "USER": url.username,
    "HOST": url.hostname,
    "PORT": url.port,
}
mirror = {**primary, "TEST": {"MIRROR": "default"}}
DATABASES = {"default": primary, "replica": dict(mirror), "audit": dict(mirror)}
CACHES = {
    "default": {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": os.environ["REDIS_URL"]},
    "locks": {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"},
}
SECRET_KEY = "for-tests"
INSTALLED_APPS = ["club"]
ROOT_URLCONF = "club.urls"
BUG = os.environ["BUG"] == "1"
