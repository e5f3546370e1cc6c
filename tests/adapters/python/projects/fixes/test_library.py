import pytest
from library import Base, Reader, app, engine
from sqlalchemy.orm import Session


@pytest.fixture
def client():
    Base.metadata.drop_all(engine)
    Base.metadata.create_all(engine)
    with Session(engine) as session, session.begin():
        session.add(Reader(id=7, limit=1, fine=100))
    return app.test_client()


def test_lend(client):
    assert client.post("/readers/7/loans").status_code == 201


def test_fine(client):
    assert client.post("/readers/7/fines").status_code == 204


def test_pay(client):
    assert client.post("/readers/7/payments").status_code == 201


def test_add_author(client):
    assert client.post("/authors", json={"name": "Austen"}).status_code == 201


def test_take_seat(client):
    assert client.post("/rooms/3/seats").status_code == 201
