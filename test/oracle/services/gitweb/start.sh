#!/bin/bash
# lighttpd starts Perl for each hit, and Perl starts git.
set -euo pipefail
. ../fresh-dir.sh
echo "\$projectroot = '$(realpath ../../../../.cache/oracle/gitweb)';" >"$dir/gitweb.conf"
cat >"$dir/lighttpd.conf" <<CONF
server.modules = ("mod_setenv", "mod_cgi")
server.bind = "127.0.0.1"
server.port = $PORT
server.document-root = "/usr/share/gitweb"
cgi.assign = (".cgi" => "")
setenv.add-environment = ("GITWEB_CONFIG" => "$dir/gitweb.conf")
CONF
exec lighttpd -D -f "$dir/lighttpd.conf"
