import time

import pytest


@pytest.mark.parametrize(
    "method",
    [pytest.param(method, marks=pytest.mark.timeout(2, method, func_only=True)) for method in ("signal", "thread")],
)
def test_pause_outlasts_timeout(post, method):
    past_timeout = time.monotonic() + 3.5
    post(f"/{method}", lambda: time.sleep(max(0, past_timeout - time.monotonic())))
