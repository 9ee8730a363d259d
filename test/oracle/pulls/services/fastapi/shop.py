"""A stock API with FastAPI. RELEASE chooses what a pull request changed: see ../README.md."""

import asyncio
import os
import time
import uuid

from fastapi import FastAPI, HTTPException, Request
from fastapi.responses import JSONResponse

RELEASE: str = os.environ.get("RELEASE", "none")
PAGE_SIZE: int = 50
# This stands for a call to the service that knows what is in stock.
WAREHOUSE_SECONDS: float = 0.020
POSTCODES: int = 900_000 if RELEASE == "postcodes" else 0

products: list[dict[str, object]] = [
    {"id": i, "name": f"Teapot {i}", "description": f"Teapot {i} is glazed by hand. " * 8, "cents": 900 + i * 37 % 4000}
    for i in range(1, 501)
]
delivery: dict[str, dict[str, int]] = {f"{i:07}": {"days": 1 + i % 4, "cents": 490 + i % 300} for i in range(POSTCODES)}
sessions: dict[str, dict[str, object]] = {}
app = FastAPI()


def open_session(request: Request) -> str:
    """Keep a session for a new visitor, and return its key. Nothing removes a session."""
    key = uuid.uuid4().hex
    sessions[key] = {"began": time.time(), "landing": request.url.path, "token": os.urandom(48).hex(), "basket": []}
    return key


async def answer(request: Request, value: object) -> JSONResponse:
    """Wait for the warehouse, and return the value as JSON."""
    await asyncio.sleep(WAREHOUSE_SECONDS)
    response = JSONResponse(value)
    if RELEASE == "sessions":
        response.headers["X-Session"] = request.headers.get("X-Session") or open_session(request)
    if terms := delivery.get(request.headers.get("X-Postcode", "0010115")):
        response.headers["X-Delivery-Days"] = str(terms["days"])
    return response


@app.get("/healthz")
async def health() -> str:
    """Answer the readiness probe."""
    return "ok"


@app.get("/products")
async def list_products(request: Request, page: int = 0) -> JSONResponse:
    """Return a page of products."""
    return await answer(request, products[page * PAGE_SIZE : (page + 1) * PAGE_SIZE])


@app.get("/products/{number}")
async def show_product(request: Request, number: int) -> JSONResponse:
    """Return one product."""
    if not 1 <= number <= len(products):
        raise HTTPException(404)
    return await answer(request, products[number - 1])
