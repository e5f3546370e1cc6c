"""A hotel with one endpoint for each room. All make statements of the same risk, and the room of BUG has a race."""

import os

import psycopg
from flask import Flask

ROOMS = [f"room{number:02}" for number in range(1, int(os.environ["ROOMS"]) + 1)]

app = Flask(__name__)


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"])


def book(room):
    guard = "" if room == os.environ.get("BUG") else " and beds > 0"
    with connect() as db:
        [beds] = db.execute(f"select beds from {room}").fetchone()
        is_booked = beds > 0 and db.execute(f"update {room} set beds = beds - 1 where id = 1{guard}").rowcount > 0
    return "", 201 if is_booked else 409


for name in ROOMS:
    app.add_url_rule(f"/{name}/bookings", name, book, methods=["POST"], defaults={"room": name})
