import pytest
from tickets import app, like, tenants


@pytest.mark.parametrize("_", range(50))
def test_many(post, _):
    with open("runs.log", "a") as log:
        log.write("test\n")
    post("sell")


def test_direct(event):
    like(event)


def test_tenant(event):
    tenants.event = event
    assert "data" in app.test_client().post("/graphql", json={"query": "mutation { like }"}).json


def test_refused(event):
    assert app.test_client().post(f"/events/{event}/cancel").status_code == 400
