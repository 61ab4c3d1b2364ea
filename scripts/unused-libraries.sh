#!/usr/bin/env bash
# Prints a folder for LD_LIBRARY_PATH, with which the installed ffmpeg does not load the libraries that no test needs.
#
# One small library takes their names. Each of its functions prints its own name and aborts, so a test that needs one fails.
# The sandbox reads libraries only below /usr. Only the argument `install` writes there, for `make test-system` as root.
# Without that library, this prints nothing.
set -euo pipefail
export LC_ALL=C

readonly DEVICES='raw1394|avc1394|rom1394|iec61883|dc1394|jack|openal|asound|pulse|cdio.*|caca|SDL2.*|xcb.*|X11|Xv|Xext'
readonly GRAPHICS_CARDS='GL|drm|va|va-.*|vdpau|mfx|vpl|OpenCL|placebo'
readonly FILTERS='pocketsphinx|sphinxbase|bs2b|lilv.*|rubberband|mysofa|vidstab|soxr|chromaprint'
readonly DRAWING='ass|fribidi|fontconfig|freetype|rsvg.*|gobject.*|glib.*|cairo|icuuc'
readonly PROTOCOLS='gnutls|rabbitmq|rist|srt.*|ssh.*|zmq|bluray'
readonly CODECS='jxl.*|rav1e|codec2|gsm|shine|twolame|xvidcore|openjp2|snappy'
readonly UNUSED="/lib($DEVICES|$GRAPHICS_CARDS|$FILTERS|$DRAWING|$PROTOCOLS|$CODECS)\\.so"

# symbols OPTION: lists `NAME` or `NAME@VERSION` for the files on standard input.
symbols() { xargs nm --dynamic --format=just-symbols "$1" | sed 's/@@/@/' | sort -u; }

write_source() {
  echo '#include <stdio.h>'
  echo '#include <stdlib.h>'
  printf '%s\n' 'static int stop(const char *name) { fprintf(stderr, "%s: see scripts/unused-libraries.sh\n", name); abort(); }'
  # ffmpeg calls these two in every run.
  awk -F @ '{ printf "int %s(void) { return %s; }\n", $1, $1 ~ /^gnutls_global_(de)?init$/ ? "0" : "stop(__func__)" }'
}

write_versions() {
  awk -F @ '$2 { names[$2] = names[$2] $1 "; " } END { for (version in names) print version " { " names[version] "};" }'
}

# A static build has no libraries.
libraries=$(ldd "$(command -v ffmpeg)" | awk '$3 ~ /^\// { print $3 }') || exit 0
unused=$(grep -E "$UNUSED" <<<"$libraries") || exit 0
needed=$(comm -12 <(symbols --defined-only <<<"$unused") <(grep -vE "$UNUSED" <<<"$libraries" | symbols --undefined-only))
folder=/usr/local/lib/tritontube-tests/$(cksum <<<"$unused $needed" | cut -d ' ' -f 1)
if [ ! -e "$folder/unused.so" ]; then
  [[ "${1:-}" == install && -w /usr/local/lib ]] || exit 0
  mkdir -p "$folder"
  write_versions <<<"$needed" >"$folder/versions"
  write_source <<<"$needed" | cc -shared -fPIC -x c - "-Wl,--version-script=$folder/versions" -o "$folder/draft.$$"
  for library in $unused; do ln -sf unused.so "$folder/${library##*/}"; done
  mv "$folder/draft.$$" "$folder/unused.so"
fi
echo "$folder"
