# A version that is not deployed may migrate the databases that its settings name. This line accepts
# that, so test where such a migration does no harm. It accepts no host that the manifests bring for
# another namespace: if the copy may use such a host, add --allow host=NAME.
set -- "$@" --allow migration
