import pytest
from shop import app


@pytest.mark.parametrize("path", ["strict", "lenient", "members/ada"])
def test_post(path):
    assert app.test_client().post(f"/{path}").status_code == 200
