from flask import Flask
from sqlalchemy import Column, Integer
from sqlalchemy.ext.declarative import declarative_base

Base = declarative_base()


class Card(Base):
    __tablename__ = "cards"
    id = Column(Integer, primary_key=True)
    balance = Column(Integer, default=10)


def create_app(session):
    app = Flask(__name__)

    @app.post("/cards/<int:id>/spend")
    def spend(id):
        card = session.query(Card).filter_by(id=id).one()
        if card.balance < 10:
            return "", 409
        session.query(Card).filter_by(id=id).update({"balance": card.balance - 10})  # the unguarded write
        session.commit()
        return ""

    @app.post("/cards/<int:id>/redeem")
    def redeem(id):
        card = session.query(Card).filter_by(id=id).with_for_update().one()
        if card.balance < 10:
            return "", 409
        card.balance -= 10
        session.commit()
        return ""

    return app
