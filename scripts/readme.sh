#!/usr/bin/env bash
# Runs the documented commands with a separate server: all `sh` blocks that follow a comment `<!-- run -->`, as one script.
# `readme.sh --print` only prints them.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

# The order matters, because later blocks use variables and videos of earlier ones.
readonly DOCUMENTS=(docs/use/scripts.md docs/run/{moving-by-table,cluster,moving,backup,machines}.md
  docs/reference/{files,api}.md)

blocks() {
  awk 'function fail_at_mark() {
         print mark ": no sh block after <!-- run -->" > "/dev/stderr"
         mark = ""
         exit 1
       }
       FNR == 1 && mark { fail_at_mark() }
       /^<!-- run -->$/ && !mark { mark = FILENAME ":" FNR; next }
       mark && /^```sh$/ { inside = 1; mark = ""; next }
       mark && NF { fail_at_mark() }
       inside && /^```$/ { inside = 0; print ""; next }
       inside
       END { if (mark) fail_at_mark() }' "${DOCUMENTS[@]}"
}

# Most other blocks need more machines or an outside service. Our programs must at least know their commands and flags.
check_flags() {
  local words
  # shellcheck disable=SC2016 # the backticks are Markdown
  sed -n '/^ *```sh$/,/^ *```$/p' docs/*/*.md | sed -e :more -e '/\\$/ { N; s/\\\n//; b more }' |
    sed -nE 's/ \.\.\.//; s/^ *([A-Z_]+=\S+ )*((tritonctl|web-svc|storage-svc) [^#|<>&;]*).*/\2 --help/p' |
    while read -r words; do
      if [[ "$(xargs env <<<"$words" 2>&1)" =~ error:\ (unexpected|unrecognized) ]]; then fail "the manual is wrong: ${words% --help}"; fi
    done
}

commands=$(blocks)
[ -n "$commands" ] || fail "no document has a block marked <!-- run -->"
if [ "${1:-}" = --print ]; then
  printf '%s\n' "$commands"
  exit
fi

source scripts/server.sh
start_server
# Prepare what a reader has: the programs, a clip and a server at the documented address.
export PATH="$TRITON_PROGRAMS:$PATH" TRITON_SERVER="http://$ADDRESS"
check_flags
cd "$SCRATCH" || exit
printf '%s\n' "${commands//127.0.0.1:8080/$ADDRESS}" >commands.sh
bash -euxo pipefail commands.sh
