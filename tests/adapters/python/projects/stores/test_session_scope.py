"""The test scopes its sessions by the application, which all requests share. With BUG=1, a vote is lost."""

import os
from collections.abc import Iterator

import pytest
from flask import Flask
from sqlalchemy import create_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, scoped_session, sessionmaker

app = Flask(__name__)
engine = create_engine("postgresql+psycopg://" + os.environ["DATABASE_URL"].split("://")[1])
app.config["SESSION"] = scoped_session(sessionmaker(engine))


class Base(DeclarativeBase):
    pass


class Poll(Base):
    __tablename__ = "polls"
    id: Mapped[int] = mapped_column(primary_key=True)
    votes: Mapped[int]


@app.teardown_appcontext
def remove_session(_error: BaseException | None) -> None:
    app.config["SESSION"].remove()


@app.post("/votes")
def vote() -> str:
    session = app.config["SESSION"]
    poll = session.get(Poll, 1, with_for_update=None if os.environ["BUG"] == "1" else True)
    poll.votes += 1
    session.add(poll)
    session.commit()
    return ""


@pytest.fixture
def poll() -> Iterator[None]:
    Base.metadata.create_all(engine)
    with engine.connect() as connection, connection.begin() as transaction:
        session = app.config["SESSION"] = scoped_session(sessionmaker(connection), lambda: app)
        session.add(Poll(id=1, votes=0))
        session.commit()
        session.remove()
        yield
        transaction.rollback()


@pytest.mark.usefixtures("poll")
def test_vote() -> None:
    assert app.test_client().post("/votes").status_code == 200
