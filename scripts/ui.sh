#!/usr/bin/env bash
# Builds the page that web-svc embeds, unless it is newer than its sources. `--sources` only lists those for cargo.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
cd web-svc/ui || exit

readonly SOURCES=(public messages project.inlang/settings.json index.html package-lock.json vite.config.ts compression.ts
  chunks.ts head-start.ts translations.ts manual.ts ../../docs)
readonly WITHOUT_GENERATED=(\( -path src/paraglide -o -name schema.d.ts \) -prune -o)

if [ "${1:-}" = --sources ]; then
  printf '%s\n' "${SOURCES[@]}"
  exec find src "${WITHOUT_GENERATED[@]}" -type f -print
fi

require_node() {
  if node_is_new_enough && command -v npm >/dev/null; then return 0; fi
  fail "install Node.js $NODE_OLDEST or later with npm (https://nodejs.org), and build again. In a checkout, 'make run' does this for you"
}

# Two stages of the tests call this at the same time.
exec 8<package.json
flock 8

if [ package-lock.json -nt node_modules/.package-lock.json ]; then
  require_node
  say "Fetching the page's packages"
  # With `NODE_ENV=production`, npm would leave out Vite.
  npm ci --include=dev
fi
if [ ! -e dist/index.html ] || [ -n "$(find src "${SOURCES[@]}" "${WITHOUT_GENERATED[@]}" -newer dist/index.html -print)" ]; then
  require_node
  say "Building the page"
  # If the type check created this file later, its folder would be newer than the page.
  [ -e src/api/schema.d.ts ] || npm run --silent types
  npm run build
fi
