import os

import psycopg
import pytest
from flask import Flask

TEST_PID = os.getpid()


def execute(statement):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as connection:
        connection.execute(statement)


@pytest.fixture
def post():
    """Sends a request to a sound endpoint that also calls `in_forks`, though only for the cases."""
    execute("CREATE TABLE IF NOT EXISTS visits (id serial PRIMARY KEY)")

    def send(path, in_forks):
        app = Flask(__name__)

        @app.post(path)
        def visit():
            if os.getpid() != TEST_PID:
                in_forks()
            execute("INSERT INTO visits DEFAULT VALUES")
            return ""

        assert app.test_client().post(path).status_code == 200

    return send
