#!/bin/bash
# The template "web" needs no package, so an empty folder stands for NuGet. Its settings log no requests.
set -euo pipefail
here=test/oracle/starters/aspnet sdk=.cache/oracle/dotnet-sdk own=$PWD/.cache/oracle/app-aspnet
test/oracle/services/conda-install.sh $sdk dotnet-sdk=10.0.100 dotnet-aspnetcore=10
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
export DOTNET_CLI_HOME=$build DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1 DOTNET_NOLOGO=1
export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false
export DOTNET_SYSTEM_GLOBALIZATION_PREDEFINED_CULTURES_ONLY=false # or it warns of each translation of each template
$sdk/lib/dotnet/dotnet new web --output "$build/Orders" --framework net10.0 --no-restore --no-update-check
sed -i "/^app.MapGet/r $here/routes.cs" "$build/Orders/Program.cs"
mkdir "$build/none"
rm -rf "$own"
$sdk/lib/dotnet/dotnet publish "$build/Orders" --source "$build/none" --disable-build-servers -p:NuGetAudit=false \
  --output "$own/app"
cp -RL $sdk/lib/dotnet/{dotnet,host,shared} "$own"
cp $here/../token.txt "$own/app"
