from typing import Annotated

from fastapi import APIRouter, Depends, FastAPI, HTTPException
from models import Card, get_own_card, get_session
from sqlalchemy.ext.asyncio import AsyncSession

app, cards = FastAPI(), APIRouter()
Database = Annotated[AsyncSession, Depends(get_session)]


@cards.post("/spend")
async def spend(card: Annotated[Card, Depends(get_own_card)], session: Database):
    if card.balance < 10:
        raise HTTPException(409)
    card.balance -= 10
    await session.commit()  # the unguarded write


@cards.post("/redeem")
async def redeem(id: int, session: Database):
    """Leaves the commit to its dependency."""
    card = await session.get(Card, id, with_for_update=True)
    if card.balance < 10:
        raise HTTPException(409)
    card.balance -= 10
    await session.flush()


app.include_router(cards, prefix="/cards/{id}")
