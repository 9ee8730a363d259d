"""A Celery worker. Every 25th task is slow, so that tasks end in another order than they began."""
import hashlib
import os
import time

from celery import Celery

app = Celery("tasks")


@app.task
def digest(number, sent):
    if os.environ.get("FAIL"):
        raise ValueError("out of order")
    hashlib.pbkdf2_hmac("sha256", sent.encode(), b"salt", 3000)
    time.sleep(0.3 if number % 25 == 0 else 0.02)
    return sent
