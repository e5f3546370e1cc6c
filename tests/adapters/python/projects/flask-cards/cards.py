from flask import Blueprint, Flask
from flask_sqlalchemy import SQLAlchemy

db = SQLAlchemy()
cards = Blueprint("cards", __name__)


class Card(db.Model):
    id = db.Column(db.Integer, primary_key=True)
    balance = db.Column(db.Integer, default=10)


@cards.post("/<int:id>/spend")
def spend(id):
    card = Card.query.filter_by(id=id).one()
    if card.balance < 10:
        return "", 409
    Card.query.filter_by(id=id).update({"balance": card.balance - 10})  # the unguarded write
    db.session.commit()
    return ""


@cards.post("/<int(min=1):id>/redeem")
def redeem(id):
    card = Card.query.filter_by(id=id).with_for_update().one()
    if card.balance < 10:
        return "", 409
    card.balance -= 10
    db.session.commit()
    return ""


def create_app(url):
    app = Flask(__name__)
    app.config.update(SQLALCHEMY_DATABASE_URI=url, SQLALCHEMY_TRACK_MODIFICATIONS=False, TESTING=True)
    app.register_blueprint(cards, url_prefix="/cards")
    db.init_app(app)
    return app
