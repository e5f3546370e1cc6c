import os

from sqlalchemy import Column, Integer
from sqlalchemy.engine import make_url
from sqlalchemy.orm import declarative_base

URL = make_url(os.environ["DATABASE_URL"]).set(drivername=os.environ["DRIVER"])
Base = declarative_base()


class Card(Base):
    __tablename__ = "cards"
    id = Column(Integer, primary_key=True)
    balance = Column(Integer, default=10)


def get_session():
    raise NotImplementedError("The tests override this.")


def get_own_card():
    raise NotImplementedError("The tests override this.")
