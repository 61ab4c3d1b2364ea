#!/usr/bin/env bash
# Builds the page that web-svc embeds, unless it is newer than its sources.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
cd web-svc/ui || exit
# Two stages of the tests call this at the same time.
exec 8<package.json
flock 8

if [ package-lock.json -nt node_modules/.package-lock.json ]; then
  say "Fetching the page's packages"
  npm ci
fi
sources=(src public messages project.inlang index.html package-lock.json vite.config.ts compression.ts head-start.ts translations.ts
  manual.ts ../../docs)
generated=(-path src/paraglide -o -name schema.d.ts)
if [ ! -e dist/index.html ] || [ -n "$(find "${sources[@]}" \( "${generated[@]}" \) -prune -o -newer dist/index.html -print)" ]; then
  say "Building the page"
  # If the type check created this file later, its folder would be newer than the page.
  [ -e src/api/schema.d.ts ] || npm run --silent types
  npm run build
fi
