import os
from unittest.mock import mock_open, patch

import httpx
import pytest
import responses
import respx
from django.db import IntegrityError
from django.test import TestCase
from freezegun import freeze_time
from rest_framework.test import APIClient
from shop.models import Card, Payment
from shop.views import PRICES

pytestmark = pytest.mark.django_db
twins = pytest.mark.parametrize("kind", ["sound", "buggy"])


@pytest.fixture
def card():
    return Card.objects.create()


@twins
def test_frozen_clock_and_one_shot_mock(client, card, monkeypatch, kind):
    monkeypatch.setattr("shop.outside.fee", lambda: 1)
    with freeze_time("2020-01-01"), patch("shop.outside.price", side_effect=[9]) as price:
        assert client.post(f"/{kind}/mocks").status_code == 200
    price.assert_called_once()


@respx.mock
@responses.activate(registry=responses.registries.OrderedRegistry)
def test_one_shot_http_mocks(client, card):
    responses.get(PRICES, json=4)
    respx.get(PRICES).side_effect = [httpx.Response(200, json=6)]
    assert client.post("/sound/http").status_code == 200


@pytest.mark.disable_socket
def test_mocked_system(client, card):
    with (
        patch("socket.socket"),
        patch("builtins.open", mock_open()),
        patch("os.fork"),
        patch.dict(os.environ, clear=True),
    ):
        assert client.post("/sound/system").status_code == 200


@twins
def test_forced_login(django_user_model, kind):
    client = APIClient()
    user = django_user_model.objects.create(username="buyer")
    user.is_staff = True
    client.force_authenticate(user)
    assert client.post(f"/{kind}/login").status_code == 200


@twins
def test_mail(client, card, mailoutbox, kind):
    client.post(f"/{kind}/mail")
    assert len(mailoutbox) == 1


def test_eager_jobs_after_commit(client, card, django_capture_on_commit_callbacks):
    with django_capture_on_commit_callbacks(execute=True) as callbacks:
        client.post("/sound/jobs")
    assert (len(callbacks), Card.objects.get().balance) == (4, 14)


def test_request_of_the_application(client, card):
    assert client.post("/sound/outer").status_code == 200


def test_deferred_constraint(client, card):
    orphan = Payment.objects.create(card_id=-1)
    assert client.post("/sound/deferred").status_code == 200
    assert orphan.delete()[0] == 1


def test_broken_transaction(client, card):
    with pytest.raises(IntegrityError):
        Card.objects.create(id=card.id)
    assert client.post("/sound/broken").status_code == 200


class RowsOfClass(TestCase):
    @classmethod
    def setUpTestData(cls):
        Card.objects.create()

    def test_first(self):
        Payment.objects.create()
        assert self.client.post("/sound/class").status_code == 200

    def test_second(self):
        assert (Card.objects.get().balance, Payment.objects.count()) == (10, 0)


def test_no_row_is_left():
    assert Card.objects.count() == 0
