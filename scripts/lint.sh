#!/usr/bin/env bash
# Checks all shell, Python, JavaScript, TypeScript, Svelte, CSS and HTML files that scripts/linters/ignored.txt does not list:
#   lint.sh         runs the linters and mypy, and checks the format
#   lint.sh format  formats the files
#   lint.sh layers  checks the direction of the imports in all files of the page, including the listed ones
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

readonly LINTERS=scripts/linters
readonly RUFF=(--config "$LINTERS/ruff.toml" --no-cache --quiet)
readonly PRETTIER=(--config "$LINTERS/prettier.config.js" --log-level warn)

shell=() python=() typed_python=() javascript=() markup=() failed=()

# Includes files that are not committed yet.
find_files() {
  local files file
  files=$(git -c core.quotePath=false ls-files --cached --others --exclude-standard)
  while IFS= read -r file; do
    # git still lists a deleted file until the deletion is staged.
    [ -f "$file" ] || continue
    case "$(extension "$file")" in
      sh | bash) shell+=("$file") ;;
      py)
        python+=("$file")
        [[ "/$file" =~ ^/checkers/|/tests/|/test_[^/]*$ ]] || typed_python+=("$file")
        ;;
      js | mjs | cjs | ts | mts | cts | svelte) javascript+=("$file") ;;
      css | html) markup+=("$file") ;;
    esac
  done < <(grep --invert-match --line-regexp --fixed-strings --file "$LINTERS/ignored.txt" <<<"$files")
}

# Scripts without an extension, such as .ci/run, get the one of their interpreter.
extension() {
  local name=${1##*/}
  if [[ "$name" == *.* ]]; then
    echo "${name##*.}"
  else
    sed -nE '1s,^#!.*[/ ](ba)?sh( .*)?$,sh,p; 1s,^#!.*python.*,py,p; q' "$1"
  fi
}

# run ARRAY PROGRAM ARGUMENT...: runs the program on the files in the array, if there are any, and records a failure.
run() {
  local -n paths=$1
  shift
  [ ${#paths[@]} -eq 0 ] || "$@" -- "${paths[@]}" || failed+=("$1")
}

format() {
  run python ruff check "${RUFF[@]}" --select I --fix
  run python ruff format "${RUFF[@]}"
  run javascript prettier "${PRETTIER[@]}" --write
  run markup prettier "${PRETTIER[@]}" --write
}

check() {
  run python ruff check "${RUFF[@]}"
  run python ruff format "${RUFF[@]}" --diff
  run shell shellcheck --external-sources --source-path SCRIPTDIR
  run javascript prettier "${PRETTIER[@]}" --check
  run markup prettier "${PRETTIER[@]}" --check
  run javascript eslint --config "$LINTERS/eslint.config.js" --max-warnings 0
  run typed_python mypy --strict --scripts-are-modules --cache-dir .run/mypy --no-error-summary
}

layers() {
  eslint --config "$LINTERS/page-layers.config.js" --no-inline-config --max-warnings 0 \
    --ignore-pattern web-svc/ui/src/paraglide --ignore-pattern '**/.*' web-svc/ui/src
}

scripts/install.sh check
if [ "$LINTERS/package-lock.json" -nt "$LINTERS/node_modules/.package-lock.json" ]; then
  npm --prefix "$LINTERS" ci
fi
PATH="$PWD/$LINTERS/node_modules/.bin:$LINTERS_PYTHON/bin:$PATH"

find_files
case "${1:-check}" in
  check) check ;;
  format) format ;;
  layers) layers ;;
  *) fail "usage: lint.sh [format|layers]" ;;
esac
[ ${#failed[@]} -eq 0 ] || fail "these checks failed: ${failed[*]}. 'make fmt' corrects the format; the rest needs your changes"
