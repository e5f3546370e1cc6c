import pytest
from alchemy import Base, Card, Member, app, engine
from sqlalchemy.orm import Session

ROUTES = ["get", "get_join", "query", "join", "attribute", "like", "seat"]


def post(route, card):
    Base.metadata.drop_all(engine)
    Base.metadata.create_all(engine)
    with Session(engine) as session, session.begin():
        session.add(Member(id=1, card=Card(id=card, cents=100)))
    assert app.test_client().post(f"/{route}").status_code == 200


@pytest.mark.parametrize(("card", "route"), list(enumerate(ROUTES, 1)))
def test_race(card, route):
    post(route, card)


def test_order():
    post("order", 9)
    with Session(engine) as session:
        assert session.query(Card).filter_by(cents=0).one().owner_id is not None
