#!/bin/sh
own=/.cache/oracle/stock-dotnet
exec $own/dotnet $own/app/Stock.dll
