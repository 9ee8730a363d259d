#!/bin/sh
# As in the official image, other Pods may connect.
exec redis-server --protected-mode no --save '' --dir /tmp
