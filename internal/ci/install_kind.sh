if ! command -v kind >/dev/null; then
  program=kind-linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
  release=https://github.com/kubernetes-sigs/kind/releases/download/v0.33.0
  mkdir -p .plimsoll/tools
  (
    cd .plimsoll/tools || exit
    curl -fsSL --retry 3 -O "$release/$program" -O "$release/$program.sha256sum"
    sha256sum -c "$program.sha256sum"
    install "$program" kind
  )
  PATH=$PWD/.plimsoll/tools:$PATH
fi
