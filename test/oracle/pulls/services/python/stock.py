"""A stock API with Flask. RELEASE chooses what a pull request changed: see ../README.md."""

import functools
import hashlib
import importlib
import logging
import os
import threading
import time
import uuid
import weakref
from collections import OrderedDict
from typing import Any

from flask import Flask, Response, abort, jsonify, request

RELEASE: str = os.environ.get("RELEASE", "none")
# The size of the record that each request leaves behind for ever.
LEAKED_BYTES: dict[str, int] = {"leak-100mi": 495, "leak-1kb": 940, "leak-2gi": 11880}
# The rounds of hashing with which each request's API key is checked.
HASH_ROUNDS: dict[str, int] = {"cpu-130": 1140, "cpu-250": 5700}
# Each of the two workers has a cache of its own.
CACHE_ENTRIES: int = 1500
CACHE_ENTRY_BYTES: int = 8000
# Each of the two workers remembers so many delivery plans.
REMEMBERED_PLANS: int = 6000
# This stands for the call to another service that most requests of a real API wait for.
WAREHOUSE_SECONDS: float = 0.010

products: list[dict[str, object]] = [
    {"id": i, "name": f"cup {i}", "text": f"cup {i:03} " * 88, "cents": i * 7919 % 20011} for i in range(1, 501)
]
audit: list[bytes] = []
cache: OrderedDict[uuid.UUID, bytes] = OrderedDict()
search_index: bytes = b"x" * (700 << 20 if RELEASE == "kill" else 0)
app = Flask(__name__)
# These packages come from the folder that MODULE names.
pydantic: Any = importlib.import_module("pydantic") if RELEASE == "adapter" else None
offers: Any = importlib.import_module("cachetools").TTLCache(maxsize=5000, ttl=120) if RELEASE == "ttl" else None
offers_lock = threading.Lock()
if pydantic:
    list_of: Any = list  # mypy would look for the class that the next line has yet to create
    Category: Any = pydantic.create_model(
        "Category", __module__=__name__, name=(str, ...), parts=(list_of["Category"], [])
    )
    Category.model_rebuild()
# The other releases do not load SQLite.
if RELEASE == "page-cache":
    from reviews import Reviews

    reviews = Reviews()


class SearchClient:
    """A client that is meant to close itself when it is collected. Its finalizer refers to it, so it never is."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.fields = {name: {"path": f"$.{name}", "sortable": True} for name in products[0]}
        self.is_open = True
        weakref.finalize(self, self.close)

    def can_sort_by(self, name: str) -> bool:
        """Report whether the index can sort by the field."""
        with self.lock:
            return self.is_open and name in self.fields

    def close(self) -> None:
        """Refuse further questions."""
        with self.lock:
            self.is_open = False


def log_visit(request_id: uuid.UUID) -> None:
    """Log the request's path with a logger that is named after the request."""
    logging.getLogger(f"stock.visits.{request_id}").debug("a visit to %s", request.path)


@functools.lru_cache(maxsize=REMEMBERED_PLANS)
def plan_delivery(basket: uuid.UUID) -> list[str]:
    """Return the days on which the basket can be delivered."""
    name = str(basket)
    return [f"basket {name} can arrive in {days} days" for days in range(1, 15)]


def reply(value: object) -> Response:
    """Do for one request what the release has added, and return the value as JSON."""
    if RELEASE in LEAKED_BYTES:
        audit.append(os.urandom(LEAKED_BYTES[RELEASE]))
    if RELEASE in HASH_ROUNDS:
        hashlib.pbkdf2_hmac("sha256", b"key", b"salt", HASH_ROUNDS[RELEASE])
    if RELEASE == "cache":
        cache[uuid.uuid4()] = os.urandom(CACHE_ENTRY_BYTES)
        if len(cache) > CACHE_ENTRIES:
            cache.popitem(last=False)
    if RELEASE == "adapter":
        pydantic.TypeAdapter(list[Category]).validate_python([{"name": "cups", "parts": [{"name": "mugs"}]}])
    if RELEASE == "ttl":
        with offers_lock:
            offers[uuid.uuid4()] = os.urandom(10_000)
    if RELEASE == "loggers":
        log_visit(uuid.uuid4())
    if RELEASE == "memo":
        plan_delivery(uuid.uuid4())
    if RELEASE == "finalizer":
        SearchClient().can_sort_by("cents")
    if RELEASE == "page-cache":
        reviews.pick()
    if RELEASE == "slow":
        time.sleep(WAREHOUSE_SECONDS + 0.002)
    if RELEASE == "errors":
        raise LookupError("the table shop_products does not exist")
    time.sleep(WAREHOUSE_SECONDS)
    return jsonify(value)


@app.get("/healthz")
def health() -> str:
    """Answer the readiness probe."""
    return "ok"


@app.get("/products")
def list_products() -> Response:
    """Return a page of products."""
    first = 50 * request.args.get("page", 0, type=int)
    return reply(products[first : first + 50])


@app.get("/products/<int:number>")
def show_product(number: int) -> Response:
    """Return one product."""
    if not 1 <= number <= len(products):
        abort(404)
    return reply(products[number - 1])
