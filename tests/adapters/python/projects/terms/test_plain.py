import pytest
from plain import app, migrate


@pytest.mark.parametrize(("card", "route"), list(enumerate(["spend", "join", "getter", "like", "seat"], 1)))
def test_route(card, route):
    migrate(card)
    assert app.test_client().post(f"/{route}").status_code == 200
