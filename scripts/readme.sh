#!/usr/bin/env bash
# Runs the documented commands with a separate server: all `sh` blocks that follow a comment `<!-- run -->`, as one script.
# `readme.sh --print` only prints them.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

# The order matters, because later blocks use variables and videos of earlier ones.
readonly DOCUMENTS=(docs/use/scripts.md docs/run/{cluster,moving,backup,machines}.md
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

commands=$(blocks)
[ -n "$commands" ] || fail "no document has a block marked <!-- run -->"
if [ "${1:-}" = --print ]; then
  printf '%s\n' "$commands"
  exit
fi

source scripts/server.sh
start_server
# Prepare what a reader has: the programs, a clip and a server at the documented address.
export PATH="$TARGET/debug:$PATH" TRITON_SERVER="http://$ADDRESS"
cd "$SCRATCH" || exit
printf '%s\n' "${commands//127.0.0.1:8080/$ADDRESS}" >commands.sh
bash -euxo pipefail commands.sh
