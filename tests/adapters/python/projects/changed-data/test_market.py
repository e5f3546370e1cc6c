import pytest
from market import app, transaction

client = app.test_client()

TABLES = """
crates (id serial primary key, apples int, sold int default 0)
coupons (id serial primary key, uses int default 0, max_uses int)
halls (id serial primary key, capacity int)
stalls (id serial primary key, hall int references halls)
streets (id serial primary key, enforce_unique bool default false)
signs (id serial primary key, street int references streets, text text)
lamps (id serial primary key, street int references streets)
farms (id serial primary key, name text)
offers (id serial primary key, farm int references farms)
members (id serial primary key)
baskets (id serial primary key, member int references members)
picks (id serial primary key, basket int references baskets)
letters (id serial primary key, basket int references baskets)
roles (id serial primary key, name text)
grants (id serial primary key, role int references roles)
leases (code text primary key, state text default 'overdue', as_of int default 0)
seen (id text primary key)
"""


@pytest.fixture(autouse=True)
def tables():
    with transaction() as db:
        for table in TABLES.strip().splitlines():
            db.execute(f"create table if not exists {table}")
        db.execute(f"truncate {', '.join(table.split()[0] for table in TABLES.strip().splitlines())} restart identity")


def add(table, **cells):
    values = f"({', '.join(cells)}) values ({', '.join(['%s'] * len(cells))})" if cells else "default values"
    with transaction() as db:
        return db.execute(f"insert into {table} {values} returning *", [*cells.values()]).fetchone()[0]


def post(path, **body):
    assert client.post(path, json=body).status_code == 200


def apples_in(crate):
    with transaction() as db:
        return db.execute("select apples from crates where id = %s", [crate]).fetchone()[0]


def test_small_stock():
    post(f"/crates/{add('crates', apples=13)}/sales")


def test_large_stock():
    crate = add("crates", apples=1000)
    post(f"/crates/{crate}/sales")
    assert apples_in(crate) == 997


def test_lost_update():
    post(f"/crates/{add('crates', apples=100)}/gifts")


def test_counter():
    post(f"/coupons/{add('coupons', max_uses=500)}/uses")


def test_capacity():
    post(f"/halls/{add('halls', capacity=80)}/stalls")


def test_stored_flag():
    post(f"/streets/{add('streets')}/signs", text="Pears")


def test_known_name():
    add("offers", farm=add("farms", name="Elm Hill"))
    post("/offers", farm="Elm Hill")


def test_only_child():
    member = add("members")
    add("baskets", member=member)
    post(f"/members/{member}/picks")


def test_event_of_renewal():
    post("/webhooks/rent", id="e_1", created=10, lease=add("leases", code="l_north"), state="running")


def test_event_of_end():
    post("/webhooks/rent", id="e_2", created=20, lease=add("leases", code="l_south"), state="ended")


@pytest.mark.parametrize("state", ["running", "ended"])
def test_one_id(state):
    post("/webhooks/rent", id="e_1", created=10, lease=add("leases", code="l_north"), state=state)


def test_sound_seeded_row():
    add("roles", name="buyer")
    post("/grants", role="buyer")


def test_sound_needed_row():
    member = add("members")
    add("baskets", member=member)
    post(f"/members/{member}/letters")


def test_sound_flag_that_crashes():
    post(f"/streets/{add('streets')}/lamps")


def test_sound_outside_call():
    add("farms", name="Elm Hill")
    post("/visits", farm="Elm Hill")
