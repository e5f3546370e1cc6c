import os
from urllib.request import urlopen

import pytest


@pytest.mark.parametrize("name", ["stubbed", "unnamed"])
def test_call(post, name):
    port = os.environ[f"{name.upper()}_PORT"]
    post(f"/{name}", lambda: urlopen(f"http://127.0.0.1:{port}").read())
