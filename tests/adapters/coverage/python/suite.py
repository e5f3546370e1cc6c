from app import application
from werkzeug.test import Client


def test_request():
    assert Client(application).get("/plain").status_code == 200
