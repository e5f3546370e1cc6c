from unittest import mock

import pytest
from club.models import Court, Member, Table
from django.core.cache import cache

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


@pytest.mark.parametrize("view", ["on_celery", "on_huey", "on_dramatiq", "on_rq", "retried", "delayed", "refused"])
def test_jobs(client, view):
    assert client.post(f"/jobs/{view}").status_code == 201


def test_jobs_of_a_change(client):
    assert client.post("/jobs/locked", {"member": Member.objects.create(name="Ada").pk}).status_code == 200


def test_jobs_at_once(client):
    with mock.patch("django.db.transaction.on_commit", lambda callback: callback()):
        assert client.post("/jobs/patched").status_code == 201


def test_caches(client):
    cache.clear()
    assert client.get("/caches/names").json() == {"names": []}
    assert client.post("/caches/add").status_code == 201
    assert client.get("/caches/names").json() == {"names": ["Ada"]}


@pytest.mark.parametrize("view", ["in_memory", "in_cache"])
def test_locks(client, view):
    Court.objects.create(free=1)
    Table.objects.create(free=1)
    assert client.post(f"/locks/{view}").status_code == 200


@pytest.mark.parametrize("view", ["counted", "fetched", "polled", "audited"])
def test_replicas(client, view):
    assert client.post(f"/replicas/{view}").status_code == 200
