# These names have the commit in them. So they hold for no later push, and no committed file can have such a name.
label=@LABEL@$(printf %.12s "${HEAD_COMMIT:?}")
hosts_label=hosts-${label#accept-}
has_label() { case ",$LABELS," in *",$1,"*) ;; *) return 1 ;; esac }
result=.plimsoll-cache/result/$HEAD_COMMIT
if has_label "$hosts_label"; then result=$result-hosts; fi # a test with other hosts is another test
