rm -rf .plimsoll && mkdir .plimsoll
<%- if .Compiles %>
git clone -q --no-checkout -- <% word .From %> .plimsoll/source
git -C .plimsoll/source checkout -q <% or .Version "HEAD" | word %> --
CGO_ENABLED=0 GOTOOLCHAIN=auto GOWORK=off go -C .plimsoll/source build -trimpath -o ../plimsoll ./cmd/plimsoll
rm -rf .plimsoll/source
<%- else if .IsCommitted %>
tar -xzf <% word .From %> -C .plimsoll plimsoll
<%- else if .From %>
curl -fsSL --retry 3 -o .plimsoll/package.tar.gz <% word .From %>
tar -xzf .plimsoll/package.tar.gz -C .plimsoll plimsoll
<%- else %>
release=${PLIMSOLL_RELEASES:-https://github.com/plimsoll/plimsoll/releases/download}/<% .Version %>
archive=plimsoll_linux_$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/').tar.gz
curl -fsSL --retry 3 --output-dir .plimsoll -O "$release/$archive" -O "$release/checksums.txt"
(cd .plimsoll && grep " $archive\$" checksums.txt | sha256sum -c - && tar -xzf "$archive" plimsoll)
<%- end %>
