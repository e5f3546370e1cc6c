from django.urls import path

from . import caches, jobs, locks, replicas

urlpatterns = [
    path(f"{module.__name__.removeprefix('club.')}/{view.__name__}", view)
    for module in (caches, jobs, locks, replicas)
    for view in module.VIEWS
]
