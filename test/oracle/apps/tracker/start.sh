#!/bin/sh
exec /.cache/oracle/app-tracker/tracker
