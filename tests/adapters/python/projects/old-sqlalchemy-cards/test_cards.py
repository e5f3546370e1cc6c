import os

import pytest
from cards import Base, Card, create_app
from sqlalchemy import create_engine
from sqlalchemy.orm import Session

engine = create_engine(os.environ["DATABASE_URL"])


@pytest.fixture
def session():
    """The recipe of SQLAlchemy 1.3: the session joins a transaction that is never committed."""
    Base.metadata.create_all(engine)
    with engine.connect() as connection:
        transaction = connection.begin()
        session = Session(connection)
        yield session
        session.close()
        transaction.rollback()


@pytest.mark.parametrize("verb", ["spend", "redeem"])
def test_card(session, verb):
    # A launcher must still have done its own work.
    if os.environ.get("EXPECTS_TRACING"):
        assert create_app(session)._is_instrumented_by_opentelemetry
    session.add(card := Card())
    session.commit()
    create_app(session).test_client().post(f"/cards/{card.id}/{verb}")
    assert session.query(Card).one().balance == 0
