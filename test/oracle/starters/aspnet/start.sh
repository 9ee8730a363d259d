#!/bin/sh
set -eu
cd /.cache/oracle/app-aspnet/app # where it looks for its settings
export ASPNETCORE_HTTP_PORTS=8080 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
exec ../dotnet Orders.dll
