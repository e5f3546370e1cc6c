import pytest
from tickets import app


@pytest.mark.parametrize("action", ["grant", "return"])
def test_link(event, action):
    assert app.test_client().get(f"/events/{event}/{action}").status_code == 200


def test_a_sale_that_borrows_the_links(post):
    post("sell")
