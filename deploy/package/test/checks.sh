#!/usr/bin/env bash
# Runs in a container of scripts/package-test.sh: `checks.sh with_systemd` or `checks.sh without_systemd`.
# /files/older and /files/newer contain two builds, and /files/model a speech model. SANDBOX is the mode of ffmpeg's sandbox.
source "$(dirname "${BASH_SOURCE[0]}")/playing.sh"

readonly SETTINGS=/etc/tritontube
readonly BACKUPS=/srv/backups

step() { printf -- '-- %s (after %d s)\n' "$*" "$SECONDS"; }

apt_get() { DEBIAN_FRONTEND=noninteractive apt-get -qq -y -o Dpkg::Use-Pty=0 "$@" </dev/null; }

# install_package BUILD: keeps the output in /tmp/output.
install_package() { apt_get install "/files/$1"/*.deb | tee /tmp/output; }

# Opens the address that the installation has shown, as the page does.
create_administrator() {
  local address
  address=$(grep -o 'http://.*/setup#token=[0-9a-f]*' /tmp/output) || fail "the installation shows no address"
  [[ "$address" != http://127.* ]] || fail "other machines cannot open $address"
  await_server
  curl -sSf -o /dev/null --noproxy '*' "${address%%/setup*}/api/v1/setup" \
    --json "{\"token\": \"${address#*=}\", \"name\": \"admin\", \"password\": \"a long test password\"}"
}

process_of() { systemctl show --value --property MainPID "$1"; }

runs_as_its_user() { [ "$(stat -c %U "/proc/$1")" = tritontube ] || fail "process $1 does not run as tritontube"; }

as_nobody() { setpriv --reuid nobody --regid nogroup --clear-groups env -u HOME "$@"; }

checksums() { find "$@" -type f -exec sha256sum {} + | sort; }

first_installation() {
  step "The first installation"
  install_package older
  serves_page
  create_administrator
  runs_as_its_user "$(process_of tritontube-web)"
  systemctl --quiet is-enabled tritontube-web || fail "web-svc would not start at boot"
  if systemctl --quiet is-enabled tritontube-storage || systemctl --quiet is-active tritontube-storage; then
    fail "storage-svc is on"
  fi
  # It only warns about unknown settings.
  systemd-analyze verify --man=no /usr/lib/systemd/system/tritontube-* 2>&1 | (! grep .) || fail "the units have errors"
}

secrets_are_private() {
  step "Only root and the service can use the secret"
  tritonctl user list | grep admin
  if as_nobody tritonctl user list; then fail "every user is an administrator"; fi
  local path
  for path in "$SETTINGS"/{cluster.secret,backup.env,web.env,storage.env} /var/lib/tritontube/web; do
    as_nobody test -e "$path" -a ! -r "$path" || fail "$path is missing, or every user can read it"
  done
}

has_captions() { tritonctl --json video show "$1" | jq --exit-status '.transcription.state == "done"' >/dev/null; }

# The restrictions of the service and those of the sandbox both apply to triton-speech.
automatic_captions() {
  local video deadline=$((SECONDS + 180))
  step "Speech gets captions"
  ffmpeg -v error -f lavfi -i 'flite=voice=slt:text=The children are playing in the garden this morning.' /tmp/speech.wav
  video=$(tritonctl --json video upload --visibility public /tmp/speech.wav | jq --raw-output --slurp '.[0].id')
  until has_captions "$video"; do
    [ "$SECONDS" -lt "$deadline" ] || fail "the video has no captions: $(tritonctl doctor)"
    sleep 0.5
  done
  curl -sSf "$SERVER/media/$video/captions/en.txt" | grep -i garden
}

start_storage_node() {
  echo TRITON_LISTEN=127.0.0.1:8091 >>"$SETTINGS/storage.env"
  systemctl enable --now tritontube-storage
  curl -sf -o /dev/null --retry 30 --retry-delay 1 --retry-all-errors http://127.0.0.1:8091/readyz
  runs_as_its_user "$(process_of tritontube-storage)"
}

# Follows docs/run/install.md, with a bind mount as the disk.
node_for_a_disk() {
  local disk=/var/lib/tritontube/disks/a
  step "The node of a disk starts only with that disk, and knows its machine"
  mkdir -p "$disk" /srv/disk
  echo TRITON_LISTEN=127.0.0.1:8092 >"$SETTINGS/storage@a.env"
  if systemctl start tritontube-storage@a; then fail "the node starts without its disk"; fi
  mount --bind /srv/disk "$disk"
  systemctl enable --now tritontube-storage@a
  curl -sf -o /dev/null --retry 30 --retry-delay 1 --retry-all-errors http://127.0.0.1:8092/readyz
  runs_as_its_user "$(process_of tritontube-storage@a)"
  [ -n "$(ls /srv/disk/storage)" ] || fail "the node does not use its disk"
  tritonctl node add http://127.0.0.1:8092 --stage
  tritonctl --json node list | jq --exit-status '[.items[].machine] | unique | length == 1 and (.[0] | contains("+"))' ||
    fail "the three units do not report the same machine"
  tritonctl rebalance abort
}

nightly_backup() {
  step "The nightly backup is off until it has a destination"
  systemctl --quiet is-active tritontube-backup.timer || fail "the timer does not run"
  systemctl start tritontube-backup
  [ "$(systemctl show --value --property ExecMainPID tritontube-backup)" = 0 ] || fail "a backup ran without a destination"
  printf 'TRITON_BACKUP_DESTINATION=%s\n' "$BACKUPS" >>"$SETTINGS/backup.env"
  systemctl start tritontube-backup
  tritonctl backup verify "$BACKUPS"
}

# Uses the commands of docs/run/install.md.
recovery() {
  step "The service starts after the recovery of a lost catalog"
  systemctl stop tritontube-web
  rm /var/lib/tritontube/web/catalog.db
  tritontube-web recover --data-dir /var/lib/tritontube/web
  systemctl start tritontube-web
  await_server
  tritonctl video show "$1"
}

upgrade() {
  local settings web storage disk
  step "An upgrade keeps the settings and restarts the services"
  settings=$(checksums "$SETTINGS") web=$(process_of tritontube-web) storage=$(process_of tritontube-storage)
  disk=$(process_of tritontube-storage@a)
  chown root:root "$SETTINGS/web.env"
  chmod 0644 "$SETTINGS/web.env"
  install_package newer
  [ "$(stat -c '%a %U:%G' "$SETTINGS/web.env")" = '640 root:tritontube' ] || fail "the upgrade does not protect web.env"
  [ "$(checksums "$SETTINGS")" = "$settings" ] || fail "the settings have changed"
  [ "$(process_of tritontube-web)" != "$web" ] || fail "the older web-svc still runs"
  [ "$(process_of tritontube-storage)" != "$storage" ] || fail "the older storage-svc still runs"
  systemctl --quiet is-active tritontube-storage || fail "storage-svc has not started again"
  [ "$(process_of tritontube-storage@a)" != "$disk" ] || fail "the older node of the disk still runs"
  systemctl --quiet is-active tritontube-storage@a || fail "the node of the disk has not started again"
  grep -q '^TritonTube runs at' /tmp/output || fail "the upgrade does not report the start"
  if grep -q token /tmp/output; then fail "the upgrade asks for a first administrator"; fi
}

removal() {
  local data
  step "Removing and purging keep all data"
  apt_get remove tritontube
  if curl -s -o /dev/null "$SERVER"; then fail "web-svc still runs"; fi
  if curl -s -o /dev/null http://127.0.0.1:8092; then fail "the node of the disk still runs"; fi
  data=$(checksums /var/lib/tritontube)
  apt_get purge tritontube
  [ "$(checksums /var/lib/tritontube)" = "$data" ] || fail "the purge has changed the data"
  [ -z "$(find /etc -name 'tritontube*')" ] || fail "the purge has left $(find /etc -name 'tritontube*')"
}

# Follows docs/run/https.md. In a container, everybody may use low ports, unless package-test.sh forbids it.
https() {
  local site=(--noproxy '*' --resolve videos.test:443:127.0.0.1 --cacert /tmp/ca.pem https://videos.test)
  step "HTTPS on the ports 80 and 443"
  printf '%s\n' TRITON_PUBLIC_URL=https://videos.test TRITON_TLS=local >>"$SETTINGS/web.env"
  systemctl restart tritontube-web
  await_server
  curl -sSf -o /tmp/ca.pem http://127.0.0.1/ca.pem
  [ "$(curl -sSf -o /dev/null -w '%{http_version}' "${site[@]}")" = 2 ] || fail "the site has no HTTP/2"
  [ "$(curl -s -o /dev/null -w '%{redirect_url}' --interface 127.0.0.2 http://127.0.0.1)" = https://videos.test/ ] ||
    fail "other machines are not redirected"
  runs_as_its_user "$(process_of tritontube-web)"
  plays "$(upload)"
}

with_systemd() {
  local video
  trap '[ $? -eq 0 ] || journalctl --no-pager --lines 40 >&2' EXIT
  timeout 60 sh -c 'until systemctl --quiet is-active basic.target 2>/dev/null; do sleep 0.2; done' ||
    fail "systemd does not start in this container"
  first_installation
  secrets_are_private
  step "An upload plays, with the sandbox '$SANDBOX'"
  printf '%s\n' "TRITON_SANDBOX=$SANDBOX" TRITON_SPEECH_MODEL=/files/model 'NOT_FOR_A_SHELL=R&D (a' >>"$SETTINGS/web.env"
  systemctl restart tritontube-web
  video=$(upload)
  plays "$video"
  automatic_captions
  step "A storage node gets a replica"
  start_storage_node
  timeout 120 tritonctl node add http://127.0.0.1:8091
  node_for_a_disk
  upgrade
  plays "$video"
  removal
  step "A new installation finds the video"
  install_package newer
  start_storage_node
  plays "$video"
  nightly_backup
  recovery "$video"
  https
}

# The manual page must have every flag and variable of --help, and the completions every flag.
manuals_are_complete() {
  local program flags flag variables variable
  step "Manual pages and completions"
  for program in web-svc storage-svc tritonctl; do
    flags=$("$program" --help | grep -oP '^ +(-., )?\K--[a-z0-9-]+')
    # Remove the font changes and the escapes of roff.
    zcat "/usr/share/man/man1/$program.1.gz" | sed 's/\\f.//g; s/\\//g' >/tmp/manual
    for flag in $flags; do
      grep -q -e "$flag" /tmp/manual || fail "the manual page of $program lacks $flag"
      grep -q -e "$flag" "/usr/share/bash-completion/completions/$program" || fail "$program cannot complete $flag"
    done
    variables=$("$program" --help | grep -oP '\[env: \KTRITON_\w+')
    for variable in $variables; do
      grep -qw "$variable" /tmp/manual || fail "the manual page of $program lacks $variable"
    done
  done
}

tarball() {
  local video
  step "The tarball"
  tar -xf /files/newer/*.tar.gz -C /usr/local --strip-components 1 --no-overwrite-dir
  cd "$(mktemp -d)"
  /usr/local/bin/triton-speech check
  /usr/local/bin/triton-parakeet check
  TRITON_SANDBOX=$SANDBOX TRITON_SPEECH_MODEL=off /usr/local/bin/web-svc >/tmp/log 2>&1 &
  serves_page
  video=$(upload)
  plays "$video"
}

without_systemd() {
  trap '[ $? -eq 0 ] || tail -n 40 /tmp/log >&2' EXIT
  step "lintian"
  lintian --allow-root --fail-on error /files/newer/*.deb
  dpkg-deb --field /files/newer/*.deb Depends | grep ffmpeg
  step "The address from the installation works after a start by hand"
  install_package newer
  tritontube-web >/tmp/log 2>&1 &
  create_administrator
  runs_as_its_user $!
  kill $!
  wait $!
  manuals_are_complete
  apt_get purge tritontube
  tarball
}

if command -v cargo node; then fail "this container has Rust or Node.js"; fi
"$1"
