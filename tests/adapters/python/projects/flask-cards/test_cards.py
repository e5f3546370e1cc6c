import os
import unittest
import uuid

from cards import Card, create_app, db
from sqlalchemy import create_engine
from sqlalchemy.engine import make_url

URL = make_url(os.environ["DATABASE_URL"]).set(drivername=os.environ["DRIVER"])
server = create_engine(URL, isolation_level="AUTOCOMMIT")


def administer(statement):
    with server.connect() as connection:
        connection.exec_driver_sql(statement)


class Cards(unittest.TestCase):
    def use(self, verb):
        name = f"cards_{uuid.uuid4().hex}"
        administer(f"CREATE DATABASE {name}")
        app = create_app(URL.set(database=name))
        with app.app_context(), app.test_client() as client:
            db.create_all()
            db.session.add(card := Card())
            db.session.commit()
            client.post(f"/cards/{card.id}/{verb}")
            self.assertEqual(Card.query.one().balance, 0)
            db.session.remove()
            db.engine.dispose()
        administer(f"DROP DATABASE {name}")

    def test_spend(self):
        self.use("spend")

    def test_redeem(self):
        self.use("redeem")
