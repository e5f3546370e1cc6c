"""A lending library. Each route has a bug that one kind of repair removes. Comments mark the lines of its fix."""

import os

from flask import Flask, request
from sqlalchemy import ForeignKey, String, create_engine, func, make_url, select
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

url = make_url(os.environ["DATABASE_URL"])
driver = "mysql+pymysql" if url.drivername == "mysql" else "postgresql+psycopg"
engine = create_engine(url.set(drivername=driver), isolation_level="READ COMMITTED")
app = Flask(__name__)


class Base(DeclarativeBase):
    id: Mapped[int] = mapped_column(primary_key=True)


class Reader(Base):
    __tablename__ = "readers"
    limit: Mapped[int]
    fine: Mapped[int]


class Loan(Base):
    __tablename__ = "loans"
    reader_id: Mapped[int] = mapped_column(ForeignKey("readers.id"))


class Payment(Base):
    __tablename__ = "payments"
    cents: Mapped[int]


class Author(Base):
    __tablename__ = "authors"
    name: Mapped[str] = mapped_column(String(40))


class Seat(Base):
    __tablename__ = "seats"
    room: Mapped[int]


@app.post("/readers/<int:id>/loans")
def lend(id):
    with Session(engine) as session:
        reader = session.get(Reader, id)  # the parent
        if session.scalar(select(func.count()).where(Loan.reader_id == id)) >= reader.limit:
            return "", 409
        session.add(Loan(reader_id=id))
        session.commit()
    return "", 201


@app.post("/readers/<int:id>/fines")
def fine(id):
    with Session(engine, expire_on_commit=False) as session:
        reader = session.get(Reader, id, with_for_update=True)  # the released lock
        session.commit()  # the release
        reader.fine += 50
        session.commit()  # the late write
    return "", 204


@app.post("/readers/<int:id>/payments")
def pay(id):
    with Session(engine) as session:
        session.add(Payment(cents=50))
        session.commit()  # the first half
        session.query(Reader).filter_by(id=id).update({"fine": Reader.fine - 50})  # the second half
        session.commit()
    return "", 201


@app.post("/authors")
def add_author():
    with Session(engine) as session:
        if session.scalar(select(Author).filter_by(name=request.json["name"])):  # the lookup
            return "", 409
        session.add(Author(name=request.json["name"]))
        session.commit()
    return "", 201


@app.post("/rooms/<int:room>/seats")
def take_seat(room):
    with Session(engine) as session:
        if session.scalar(select(func.count()).where(Seat.room == room)) >= 1:  # the count
            return "", 409
        session.add(Seat(room=room))
        session.commit()  # the seat
    return "", 201
