import pytest
from shop.models import Card


@pytest.mark.parametrize("path", ["v1/top-up", "v2/top-up", "first-use/credit", "first-use/pay", "buggy/sign-up"])
def test_post(db, client, path):
    Card.objects.create()
    assert client.post(f"/{path}").status_code == 200
