git clone -q --no-checkout -- "$PLIMSOLL_FROM" .plimsoll/source
git -C .plimsoll/source checkout -q "$PLIMSOLL_VERSION" --
CGO_ENABLED=0 GOTOOLCHAIN=auto GOWORK=off go -C .plimsoll/source build -trimpath -o ../plimsoll ./cmd/plimsoll
rm -rf .plimsoll/source
