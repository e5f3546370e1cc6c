import secrets

import pytest
from library import app, transaction

client = app.test_client()

TABLES = """
books (id serial primary key, barcode text, title text, scans int default 0)
carts (id serial primary key, total int)
picks (id serial primary key, cart int references carts)
readers (id serial primary key, mail text unique, secret text)
sessions (digest text primary key, reader int references readers)
branches (key text primary key, town text)
talks (id serial primary key, seats int)
guests (talk int references talks, name text, primary key (talk, name))
rooms (id serial primary key)
shelves (id serial primary key, room int references rooms, name text unique, kind text, place int)
loans (id serial primary key, reader int references readers)
desks (id serial primary key, uses int default 0)
lamps (id serial primary key, desk int references desks, uses int default 0)
passes (id serial primary key, code text, follows int, is_used bool default false)
listings (list int, place int, book int references books)
"""


@pytest.fixture(scope="session", autouse=True)
def tables():
    with transaction() as db:
        for table in TABLES.strip().splitlines():
            db.execute(f"create table if not exists {table}")


def add(table, **cells):
    """Each row gets an id that no other test has."""
    cells = {"id": 10_000 + secrets.randbelow(10**9), **cells}
    with transaction() as db:
        db.execute(
            f"insert into {table} ({', '.join(cells)}) values ({', '.join(['%s'] * len(cells))})", [*cells.values()]
        )
    return cells["id"]


def post(path, **options):
    response = client.post(path, **options)
    assert response.status_code < 400
    return response


def test_stale_title():
    assert client.put(f"/books/{add('books', barcode=secrets.token_hex(6))}/title", json={"title": "Emma"}).json == {}


def test_stale_scan():
    barcode = secrets.token_hex(6)
    add("books", barcode=barcode)
    post("/scans", json={"label": barcode})


def test_skew_close():
    post(f"/carts/{add('carts')}/close")


def test_skew_pick():
    post("/picks", json={"into": add("carts")})


def test_session():
    account = {"mail": f"{secrets.token_hex(4)}@example.test", "password": "a long phrase"}
    post("/readers", json=account)
    token = post("/sessions", json=account).json["token"]
    post(f"/talks/{add('talks', seats=1)}/attend", headers={"Authorization": f"Bearer {token}"})


@pytest.mark.parametrize("name", ["ada", "ben"])
def test_staff(name):
    post(f"/talks/{add('talks', seats=1)}/staff", headers={"X-Staff": name})


def test_branch():
    keys = [secrets.token_hex(12) for _ in range(2)]
    with transaction() as db:
        db.execute("insert into branches values (%s, 'Ely'), (%s, 'Rye')", keys)
    post(f"/talks/{add('talks', seats=1)}/branch", headers={"X-Key": keys[0]})


def test_shelf():
    post(f"/rooms/{add('rooms')}/shelves", json={"name": f"maps {secrets.token_hex(4)}", "kind": "open"})


def test_limit():
    reader = add("readers")
    assert [client.post(f"/readers/{reader}/loans").status_code for _ in range(3)] == [201, 201, 403]


def test_reader():
    code = secrets.token_hex(6)
    add("passes", code=code)
    post(f"/passes/{code}/renew")
    post(f"/passes/{code}x/renew")
    assert client.post(f"/passes/{code}/renew").status_code == 404


def test_deadlock_attach():
    desk = add("desks")
    post(f"/desks/{desk}/lamps/{add('lamps', desk=desk)}/attach")


def test_deadlock_detach():
    post(f"/lamps/{add('lamps', desk=add('desks'))}/detach")


@pytest.mark.parametrize("way", ["by-query", "by-code"])
def test_loop(way):
    name, books = secrets.randbelow(10**9), sorted([add("books"), add("books")])
    with transaction() as db:
        db.execute("insert into listings values (%s, 1, %s), (%s, 2, %s)", [name, books[0], name, books[1]])
    post(f"/lists/{name}/{way}")
