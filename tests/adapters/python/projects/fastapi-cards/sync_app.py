from typing import Annotated

from fastapi import Depends, FastAPI, HTTPException
from models import Card, get_own_card, get_session
from sqlalchemy.orm import Session

app, cards = FastAPI(), FastAPI()
app.mount("/cards", cards)
Database = Annotated[Session, Depends(get_session)]


@cards.post("/{id}/spend")
def spend(card: Annotated[Card, Depends(get_own_card)], session: Database):
    if card.balance < 10:
        raise HTTPException(409)
    card.balance -= 10
    session.commit()  # the unguarded write


@cards.post("/{id}/redeem")
def redeem(id: int, session: Database):
    card = session.get(Card, id, with_for_update=True)
    if card.balance < 10:
        raise HTTPException(409)
    card.balance -= 10
    session.commit()
