import os
import sqlite3

from flask import Flask


def test_post():
    app, database = Flask(__name__), sqlite3.connect(os.getenv("WORDS_DB_URL", ":memory:"), check_same_thread=False)
    app.post("/words")(lambda: database.execute("CREATE TABLE words (word)").fetchall())
    assert app.test_client().post("/words").status_code == 200
