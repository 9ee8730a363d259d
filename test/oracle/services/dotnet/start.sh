#!/bin/sh
# The program is an apphost, so nothing in its command line says .NET. ASP.NET would log each request.
export DOTNET_ROOT="$PWD/../../../../.cache/oracle/dotnet" DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 Logging__LogLevel__Default=Warning
exec "$DOTNET_ROOT/app/server"
