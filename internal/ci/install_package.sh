case $PLIMSOLL_FROM in
  *://*) curl -fsSL --retry 3 -o .plimsoll/package.tar.gz "$PLIMSOLL_FROM" ;;
  *) cp -- "$PLIMSOLL_FROM" .plimsoll/package.tar.gz ;;
esac
tar -xzf .plimsoll/package.tar.gz -C .plimsoll plimsoll
