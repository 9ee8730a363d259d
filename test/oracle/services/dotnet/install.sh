#!/bin/sh
# The example needs no package, so the empty folder that stands for NuGet is enough.
set -eu
sdk=.cache/oracle/dotnet-sdk out=$PWD/.cache/oracle/dotnet
if [ -d "$out" ]; then exit 0; fi
test/oracle/services/conda-install.sh "$sdk" dotnet-sdk=10 dotnet-aspnetcore=10
build=$(mktemp -d)
trap 'rm -rf "$build" "$out.new"' EXIT
mkdir -p "$build/none" "$out.new"
cp examples/runtimes/dotnet/Program.cs examples/runtimes/dotnet/dotnet.csproj "$build"
DOTNET_CLI_HOME=$build DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1 DOTNET_NOLOGO=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 \
  "$sdk/lib/dotnet/dotnet" publish "$build/dotnet.csproj" --source "$build/none" --disable-build-servers -p:NuGetAudit=false --output "$out.new/app"
cp -RL "$sdk/lib/dotnet/host" "$sdk/lib/dotnet/shared" "$out.new"
mv "$out.new" "$out"
