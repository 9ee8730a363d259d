#!/bin/bash
# unpack.sh FOLDER PACKAGE...: unpacks Debian's packages there, unless that is done. Installing them would change the
# settings of PHP and Apache on the machine, which go into the images of other applications.
set -euo pipefail
folder=$PWD/$1
shift
if [ -d "$folder" ]; then exit 0; fi
rm -rf "$folder.new"
mkdir -p "$folder.new"
cd "$folder.new"
apt-get download -qq -o APT::Sandbox::User=root "$@"
for file in *.deb; do dpkg-deb --extract "$file" .; done
rm ./*.deb
# Links between these packages must stay inside the folder.
find . -type l -lname '/*' -printf '%p %l\n' | while read -r link target; do
  if [ -e ".$target" ] || [ -L ".$target" ]; then
    ln -sfn "$(realpath -ms --relative-to="$(dirname "$link")" ".$target")" "$link"
  fi
done
mv "$folder.new" "$folder"
