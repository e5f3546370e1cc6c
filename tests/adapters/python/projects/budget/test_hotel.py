import hotel
import pytest


@pytest.mark.parametrize("room", hotel.ROOMS)
def test_book(room):
    with hotel.connect() as db:
        db.execute(f"drop table if exists {room}")
        db.execute(f"create table {room} (id int primary key, beds int)")
        db.execute(f"insert into {room} values (1, 1)")

    assert hotel.app.test_client().post(f"/{room}/bookings").status_code == 201
