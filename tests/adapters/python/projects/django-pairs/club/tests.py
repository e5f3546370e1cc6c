from django.contrib.auth.models import User
from django.test import TestCase
from rest_framework.test import APITestCase

from .models import Boat
from .views import service


class OnlyUser(TestCase):
    def test_board(self):
        self.client.force_login(User.objects.create(username="ada"))
        self.assertEqual(self.client.post(f"/boats/{Boat.objects.create().code}/board").status_code, 200)


class StoredUser(APITestCase):
    def test_board(self):
        self.client.force_authenticate(User.objects.create(username="ada"))
        User.objects.create(username="ben")
        self.assertEqual(self.client.post(f"/api/boats/{Boat.objects.create().code}/board").status_code, 200)


class RowArgument(TestCase):
    def test_service(self):
        service(Boat.objects.create())

    def test_sail(self):
        self.assertEqual(self.client.post(f"/boats/{Boat.objects.create().code}/sail").status_code, 200)
