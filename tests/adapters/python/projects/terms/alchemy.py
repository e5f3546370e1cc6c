"""Races through SQLAlchemy, on PostgreSQL or MySQL. Each route has a row of its own."""

import os

from flask import Flask, abort
from sqlalchemy import ForeignKey, UniqueConstraint, create_engine, func, make_url, select  # noqa: F401
from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, joinedload, mapped_column, relationship

url = make_url(os.environ["DATABASE_URL"])
engine = create_engine(url.set(drivername="mysql+pymysql" if "mysql" in url.drivername else "postgresql+psycopg"))
app = Flask(__name__)
app.register_error_handler(IntegrityError, lambda _: ("", 409))


class Base(DeclarativeBase):
    id: Mapped[int] = mapped_column(primary_key=True)


class Owner(Base):
    __tablename__ = "owners"


class Card(Base):
    __tablename__ = "cards"
    cents: Mapped[int]
    owner_id: Mapped[int | None] = mapped_column(ForeignKey("owners.id"))
    owner: Mapped[Owner] = relationship()


class Member(Base):
    __tablename__ = "members"
    card_id: Mapped[int] = mapped_column(ForeignKey("cards.id"))
    card: Mapped[Card] = relationship()


class Like(Base):
    __tablename__ = "likes"
    liked: Mapped[int] = mapped_column("card_id")
    __table_args__ = (
        # index of likes
    )


class Seat(Base):
    __tablename__ = "seats"


def pay(session, card):
    card.cents = card.cents - 60 if card.cents >= 60 else abort(409)
    session.commit()
    return ""


@app.post("/get")
def get():
    with Session(engine) as session:
        card = session.get(Card, 1)  # lock after: Card, 1
        return pay(session, card)


@app.post("/get_join")
def get_join():
    with Session(engine) as session:
        card = session.get(Card, 2, options=[joinedload(Card.owner)])  # lock after: (Card.owner)]
        return pay(session, card)


@app.post("/query")
def query():
    with Session(engine) as session:
        card = session.query(Card).filter_by(id=3).one()  # lock after: .filter_by(id=3)
        return pay(session, card)


@app.post("/join")
def join():
    with Session(engine) as session:
        card = session.scalar(select(Card).filter_by(id=4).outerjoin(Owner))  # lock after: .outerjoin(Owner)
        return pay(session, card)


@app.post("/attribute")
def attribute():
    with Session(engine) as session:
        member = session.get(Member, 1)
        card = member.card  # lock where: Card.id == member.card_id
        return pay(session, card)


@app.post("/like")
def like():
    with Session(engine) as session:
        if session.scalar(select(Like).filter_by(liked=6)):
            abort(409)
        session.add(Like(liked=6))
        session.commit()
    return ""


def log_in(session):
    return session.get(Member, 1)


@app.post("/seat")
def seat():
    try:
        with Session(engine) as session:
            log_in(session)
            if session.scalar(select(func.count()).select_from(Seat)) > 0:
                abort(409)
            session.add(Seat())
            session.commit()
    except OperationalError:
        abort(409)
    return ""


@app.post("/order")
def order():
    with Session(engine) as session:
        owner = Owner()
        session.add(owner)
        session.commit()
        session.add(Card(cents=0, owner_id=owner.id))
        session.commit()
    return ""
