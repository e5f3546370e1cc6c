import pytest
from fastapi.testclient import TestClient
from models import URL, Base, Card, get_own_card, get_session
from sqlalchemy import create_engine
from sqlalchemy.orm import Session
from sync_app import app, cards

engine = create_engine(URL)


@pytest.fixture
def session():
    Base.metadata.create_all(engine)
    with engine.connect() as connection:
        outer = connection.begin()
        with Session(bind=connection) as session:
            yield session
        outer.rollback()


@pytest.mark.parametrize("verb", ["spend", "redeem"])
def test_card(session, verb):
    session.add(card := Card())
    session.flush()
    cards.dependency_overrides = {get_session: lambda: session, get_own_card: lambda: card}
    TestClient(app).post(f"/cards/{card.id}/{verb}")
    assert session.query(Card).one().balance == 0
