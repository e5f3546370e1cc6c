"""A lending library. BUG names its one bug. Each request stamps its key, and each change adds to the journal."""

import os
from collections.abc import Iterator
from typing import Annotated

import psycopg
from fastapi import Depends, FastAPI, HTTPException

BUG = os.environ.get("BUG")
TESTING = True


def connect(**options):
    return psycopg.connect(os.environ["DATABASE_URL"], **options)


def stamp() -> None:
    with connect() as db:
        db.execute("update api_keys set seen = now() where id = 1")


def transaction() -> Iterator[psycopg.Connection]:
    with connect() as db:  # the late commit
        yield db


Database = Annotated[psycopg.Connection, Depends(transaction, scope="request" if BUG == "late" else "function")]
app = FastAPI(dependencies=[Depends(stamp)])


def rename(db: psycopg.Connection, table: str, name: str) -> None:
    if db.execute(f"select name from {table} where id = 1").fetchone()[0] != name:
        db.execute(f"update {table} set name = %s where id = 1", [name])
        if BUG == "ledger":
            db.execute("insert into journal (row_id, fee) values (1, 5)")
        else:
            db.execute("insert into journal (row_id) values (1)")


@app.get("/books")
def list_books(db: Database):
    return db.execute("select name from books").fetchall()


@app.put("/books/1")
def rename_book(db: Database):
    rename(db, "books", "Emma")


@app.put("/shelves/1")
def rename_shelf(db: Database):
    rename(db, "shelves", "Novels")


@app.put("/readers/1")
def rename_reader(db: Database):
    rename(db, "readers", "Ann")


@app.post("/loans")
def lend(db: Database):
    if db.execute("select 1 from loans where book_id = 1").fetchone():  # the check
        raise HTTPException(409)
    db.execute("insert into loans values (1)")


def remind() -> None:
    with connect(autocommit=True) as db:
        db.execute("insert into reminders values (1)")


@app.post("/returns")
def take_back():
    with connect(autocommit=True) as db:
        db.execute("insert into returns values (1)")
    if BUG == "torn":
        remind()
        return
    if TESTING:
        remind()


@app.post("/readers/1/titles")
def honour(db: Database):
    [name] = db.execute("select name from readers where id = 1").fetchone()  # the read
    if db.execute("select 1 from readers where id = 1").fetchone():
        db.execute("update readers set name = %s where id = 1", [f"Dr {name}"])


@app.put("/shelves/1/label")
def label_shelf(db: Database):
    if not db.execute("select name from shelves where id = 1").fetchone():
        raise HTTPException(404)
    if db.execute("update shelves set name = 'Poems' where id = 1").rowcount == 0:
        db.execute("insert into shelves values (1, 'Poems')")


@app.delete("/shelves/1")
def scrap_shelf(db: Database):
    db.execute("delete from shelves where id = 1")
