"""Reads reviews from SQLite through a pool. Each connection fills a page cache of its own, up to a limit."""

import contextlib
import queue
import random
import sqlite3
import tempfile
from pathlib import Path

# A review is so long that it has a page of 4Ki to itself.
REVIEWS: int = 1500
# Each of the two workers has a pool of its own.
CONNECTIONS: int = 4
CACHE_KIBIBYTES: int = 4096


class Reviews:
    """A temporary database of reviews, with a pool whose connections take turns."""

    def __init__(self) -> None:
        self.folder = tempfile.TemporaryDirectory(prefix="reviews")
        path = Path(self.folder.name, "reviews.db")
        with contextlib.closing(sqlite3.connect(path)) as writer, writer:
            writer.execute("create table reviews (id integer primary key, text text)")
            writer.executemany("insert into reviews values (?, ?)", ((i, "a fine cup " * 300) for i in range(REVIEWS)))
        self.pool: queue.SimpleQueue[sqlite3.Connection] = queue.SimpleQueue()
        for _ in range(CONNECTIONS):
            connection = sqlite3.connect(path, check_same_thread=False)
            connection.execute(f"pragma cache_size = -{CACHE_KIBIBYTES}")
            self.pool.put(connection)

    def pick(self) -> str:
        """Return a random review."""
        connection = self.pool.get()
        try:
            [(text,)] = connection.execute("select text from reviews where id = ?", (random.randrange(REVIEWS),))
            return str(text)
        finally:
            self.pool.put(connection)
