import asyncio

import cards
from litestar import Litestar, Response, Router, post
from litestar.testing import AsyncTestClient, TestClient


@post("/{id:int}/spend")
async def spend(id: int, data: dict[str, int]) -> Response:
    return Response({}, status_code=await cards.spend(id, data["price"]))


@post("/{id:int}/redeem")
async def redeem(id: int, data: dict[str, int]) -> Response:
    return Response({}, status_code=await cards.redeem(id, data["price"]))


app = Litestar([Router("/cards", route_handlers=[spend, redeem])])


def test_spend():
    id = cards.new_card()
    with TestClient(app) as client:
        client.post(f"/cards/{id}/spend", json={"price": 10})
    assert cards.balance_of(id) == 0


def test_redeem():
    async def redeem_async():
        async with AsyncTestClient(app) as client:
            await client.post(f"/cards/{id}/redeem", json={"price": 10})

    id = cards.new_card()
    asyncio.run(redeem_async())
    assert cards.balance_of(id) == 0
