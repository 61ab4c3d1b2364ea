#!/usr/bin/env bash
# `copy-checkout.sh FOLDER` makes this folder, an absolute path, equal to the checkout with its uncommitted changes.
#
# Cargo compares the times of files, and compiles paths into the programs. So it can reuse nothing for a new clone. In the copy, a file
# keeps its time as long as it keeps its content. Any other content gets the present time, also that of an older commit.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

readonly COPY=${1:?usage: copy-checkout.sh FOLDER}
# These settings keep the files of a cache that was restored from an archive.
readonly GIT=(git --git-dir "$COPY/.git" -c core.checkStat=minimal -c core.trustCtime=false -c gc.autoDetach=false)

in_copy() { (cd "$COPY" && "${GIT[@]}" "$@"); }

snapshot() { GIT_INDEX_FILE=$COPY/.git/snapshot "${GIT[@]}" --work-tree "$PWD" "$@"; }

# Start again if the folder has moved, or if the last update was interrupted.
[ "$(cat "$COPY/.git/complete-at" 2>/dev/null)" = "$COPY" ] || rm -rf "$COPY/.git"
git -c init.defaultBranch=main init --quiet "$COPY"
rm -f "$COPY"/.git/{complete-at,snapshot}

# The programs name their commit.
in_copy fetch --quiet --depth 1 "$PWD" HEAD
in_copy update-ref HEAD FETCH_HEAD
git ls-files -z --cached --others --exclude-standard | snapshot update-index --add --remove -z --stdin
tree=$(snapshot write-tree)

# Of all generated files, only downloads stay, and only while the files that choose them stay the same.
kept=()
if in_copy diff-index --cached --quiet "$tree" -- scripts '*package.json'; then kept=(--exclude /.run --exclude node_modules); fi
in_copy clean --quiet --force --force -d -x "${kept[@]}"
in_copy read-tree --reset -u "$tree"
echo "$COPY" >"$COPY/.git/complete-at"
