#!/usr/bin/env bash
# `quick-ffmpeg.sh FOLDER` writes the scripts `ffmpeg` and `ffprobe`, which start the installed programs at a lower cost.
#
# The tests start them thousands of times, and each start searches 200 libraries for 40,000 symbols. The scripts leave out
# the unused libraries, and put those with the most symbols first. They also repeat the program's lists of features, which every
# service asks for. The journey, the package and the containers use the programs without these scripts.
set -euo pipefail

readonly FOLDER=$1 LIBRARIES_FIRST=70 UNUSED_LIBRARIES=${BASH_SOURCE[0]%/*}/unused-libraries.sh

most_used_libraries() {
  LD_LIBRARY_PATH=$unused LD_DEBUG=bindings "$1" -version 2>&1 | awk '/binding file/ && $7 ~ /^\/.*\/lib[^\/]*\.so/ && $7 !~ /tritontube/ { print $7 }' |
    sort | uniq -c | sort -rn | awk -v count="$LIBRARIES_FIRST" 'NR <= count { print $2 }' | paste -s -d :
}

quoted() { printf "'%s'" "$(sed "s/'/'\\\\''/g")"; }

# write_script NAME QUERY...: the script has only built-in commands, because the sandbox allows no other process.
write_script() {
  local program stamp unused query words script=$FOLDER/$1
  program=$(command -v "$1")
  stamp="# $(stat -L -c '%n %Z' "$program" "${BASH_SOURCE[0]}" "$UNUSED_LIBRARIES" /usr/local/lib/tritontube-tests 2>/dev/null | xargs || true)"
  if grep -qsxF "$stamp" "$script"; then return; fi
  unused=$("$UNUSED_LIBRARIES")
  {
    printf '#!/bin/sh\n%s\n' "$stamp"
    # The few clips with text need the libraries for fonts, and RTMPS needs that for TLS.
    printf 'case "$*" in *drawtext=* | *rtmps://*) exec %q "$@" ;; esac\n' "$program"
    printf 'case "$*" in %s) ;; *) LD_LIBRARY_PATH=%q LD_PRELOAD=%q exec %q "$@" ;; esac\n' \
      "$(printf '%q\n' "${@:2}" | paste -s -d '|')" "$unused" "$(most_used_libraries "$program")" "$program"
    for query in "${@:2}"; do
      read -ra words <<<"$query"
      printf 'case "$*" in %q) printf %%s %s; printf %%s %s >&2 ;; esac\n' "$query" \
        "$("$program" "${words[@]}" 2>/dev/null | quoted)" "$("$program" "${words[@]}" 2>&1 >/dev/null | quoted)"
    done
  } >"$script.$$"
  chmod +x "$script.$$"
  mv "$script.$$" "$script"
}

PATH=${PATH//"$FOLDER:"/}
mkdir -p "$FOLDER"
write_script ffmpeg -encoders '-hide_banner -filters'
write_script ffprobe '-hide_banner -decoders'
