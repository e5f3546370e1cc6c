from accounts import Account, app, db


def test_charge():
    with app.app_context():
        db.create_all()
        db.session.add(account := Account())
        db.session.commit()

        account.charge(3)

        assert account.balance == 7
