archive=plimsoll_linux_$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz
cd .plimsoll
curl -fsSL --retry 3 -O "$PLIMSOLL_RELEASES/$PLIMSOLL_VERSION/$archive" -O "$PLIMSOLL_RELEASES/$PLIMSOLL_VERSION/checksums.txt"
grep " $archive\$" checksums.txt | sha256sum -c -
tar -xzf "$archive" plimsoll
cd ..
