#!/bin/sh
export LANG=C.UTF-8
exec puma --environment production --threads 5:5 --bind "tcp://${ADDRESS:-0.0.0.0}:$PORT" config.ru
