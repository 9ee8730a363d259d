# This ends the job. Only the exit code 1 stands for findings, so no label covers a failed clean-up or measurement.
conclude() {
  code=$(cat plimsoll-report/exit-code)
  line=
  rm -rf .plimsoll-cache/result
  mkdir -p .plimsoll-cache/result
  cp -R plimsoll-report "${result:?}"
  if [ "$code" = 1 ] && has_label "${label:?}"; then
    code=0
    line="**These findings were accepted** for this commit, with the label \`$label\`."
  elif [ "$code" = 1 ]; then
    line="To accept these findings once, a maintainer adds the label \`$label\`${GITLAB_CI:+ and runs a new pipeline}."
  fi
  if [ -n "$line" ]; then printf '\n%s\n' "$line" | tee -a plimsoll-report/comment.md; fi
  exit "$code"
}
