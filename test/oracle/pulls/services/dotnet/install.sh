#!/bin/sh
# Compiles the service, and copies the runtime beside it. The service needs no package, so an empty folder stands for
# NuGet.
set -eu
sdk=.cache/oracle/dotnet-sdk
own=.cache/oracle/stock-dotnet
source=test/oracle/pulls/services/dotnet
if cmp -s $source/Program.cs $own/Program.cs; then exit 0; fi
test/oracle/services/conda-install.sh $sdk dotnet-sdk=10 dotnet-aspnetcore=10
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
mkdir "$build/none"
cp $source/Program.cs $source/Stock.csproj "$build"
rm -rf $own
DOTNET_CLI_HOME=$build DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1 DOTNET_NOLOGO=1 \
  DOTNET_GENERATE_ASPNET_CERTIFICATE=0 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 \
  $sdk/lib/dotnet/dotnet publish "$build/Stock.csproj" --source "$build/none" --disable-build-servers \
  --verbosity quiet --output "$PWD/$own/app"
cp -RL $sdk/lib/dotnet/dotnet $sdk/lib/dotnet/host $sdk/lib/dotnet/shared $source/Program.cs $own
