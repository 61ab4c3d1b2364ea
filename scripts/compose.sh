#!/usr/bin/env bash
# Runs the cluster of compose.yaml:
#   compose.sh up              installs a container engine and builds the images if necessary, and waits until the cluster is healthy
#   compose.sh down            stops the cluster and keeps its data
#   compose.sh replace-etcd NAME  lets a member of etcd that has lost its data join again, without data
#   compose.sh test            builds the images, plays a video and runs the chaos test, with separate data
#   compose.sh smoke           plays a video through the same containers, with the programs from target/debug
#   compose.sh upgrade COMMIT  replaces the programs of an earlier commit while a client reads
# For the last two, PROGRAMS may name a folder with built programs, and EARLIER_PROGRAMS one with those of the commit.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/docker.sh

# The time limit of Compose v1 for each request to the engine, in seconds. On a slow disk, its default of 60 is too short.
export COMPOSE_HTTP_TIMEOUT=300
# The time limit for the first start, in seconds. A small machine needs long.
readonly START_SECONDS=300
readonly TRANSCODE_SECONDS=600
readonly WEBS=(web-1 web-2)
# Settings of the chaos test. Without a seed, each run uses a new one.
CHAOS_MINUTES="${CHAOS_MINUTES:-10}"
CHAOS_SEED="${CHAOS_SEED:-}"
CHAOS_REPORT="${CHAOS_REPORT:-$TARGET/chaos-report.md}"

# Sets the project name. If the environment and .env have none, chooses one and saves it in .env. Then
# `docker compose` finds the containers, too.
choose_project() {
  local volumes folder name=tritontube
  if [ -n "${COMPOSE_PROJECT_NAME:-}" ]; then return 0; fi
  if ! grep -qs '^COMPOSE_PROJECT_NAME=' .env; then
    volumes=$(docker volume ls --quiet)
    # Without a name, `docker compose` uses that of the folder. The cluster may have been started like this.
    folder=$(basename "$PWD" | tr '[:upper:]' '[:lower:]' | tr -cd 'a-z0-9_-')
    if [ "$folder" != "$name" ] && grep -qx "${folder}_secret" <<<"$volumes"; then
      if grep -qx "${name}_secret" <<<"$volumes"; then
        fail "there are two clusters: write COMPOSE_PROJECT_NAME=$folder or COMPOSE_PROJECT_NAME=$name into .env"
      fi
      name=$folder
    fi
    printf '\nCOMPOSE_PROJECT_NAME=%s\n' "$name" >>.env
  fi
  # Like Compose, use the last value, without quotes.
  COMPOSE_PROJECT_NAME=$(sed -n 's/^COMPOSE_PROJECT_NAME=//p' .env | tail -n 1 | tr -d "\"'\r")
  export COMPOSE_PROJECT_NAME
}

# Builds each image once. Other services use the same images. Each week, they get the security updates of Debian.
build() {
  scripts/images.sh rust
  choose_builder
  say "Building the images (the first time takes a while)"
  TRITON_BUILD_COMMIT="${TRITON_BUILD_COMMIT:-$(git --git-dir .git rev-parse --verify HEAD 2>/dev/null || true)}" \
    PACKAGES_OF="${PACKAGES_OF:-$(date +%G-%V)}" compose build etcd-1 proxy storage-1 web-1
}

# crates FOLDER: lists the crates of the workspace in it, and fails if its lock file is out of date.
crates() {
  cargo metadata --locked --format-version 1 --manifest-path "$1/Cargo.toml" |
    jq -r '.packages[] | select(.source == null).name' | sort
}

# Fails if the images are built from less than the whole workspace. The lists are compared because cargo does not notice the
# absence of a crate on which no other crate depends.
check_source() {
  local container missing
  say "The crates that the images are built from"
  build_stage source
  container=$(docker create "tritontube/source:$TRITON_TAG" true)
  docker cp "$container:/src" "$SCRATCH/src"
  docker rm "$container" >/dev/null
  crates . >"$SCRATCH/workspace"
  crates "$SCRATCH/src" >"$SCRATCH/image" || fail ".dockerignore or deploy/services.Dockerfile leaves out files that cargo needs"
  missing=$(comm -23 "$SCRATCH/workspace" "$SCRATCH/image" | tr '\n' ' ')
  [ -z "$missing" ] || fail ".dockerignore or deploy/services.Dockerfile leaves out these crates: $missing"
}

# within SERVICE COMMAND...: runs a command in the service's container, whose environment has the cluster secret.
within() {
  local service=$1
  shift
  compose exec -T "$service" "$@" </dev/null
}

ready() { within "$1" curl -sf -o /dev/null --max-time 3 http://127.0.0.1:8080/readyz 2>/dev/null; }

# Lists the containers that are not healthy. Fails if there are none.
unhealthy() {
  docker ps --all --filter "label=com.docker.compose.project=$COMPOSE_PROJECT_NAME" \
    --filter label=com.docker.compose.oneoff=False --format '{{.Label "com.docker.compose.service"}} {{.Status}}' |
    grep -vE '^cluster-secret Exited \(0\)|\(healthy\)'
}

all_healthy() { ! unhealthy >/dev/null; }

up() {
  say "Starting"
  if ! compose up --detach --no-build; then
    logs
    fail "the cluster does not start"
  fi
  if ! wait_until "$START_SECONDS" all_healthy; then
    logs
    fail "not healthy after $START_SECONDS s: $(unhealthy | tr '\n' ';')"
  fi
  local service
  for service in "${WEBS[@]}"; do
    wait_until "$START_SECONDS" ready "$service" || { logs; fail "$service is not ready"; }
  done
  say "The cluster runs; make compose-down ends it and keeps its data"
  compose ps
  printf 'open http://%s\n' "$(compose port proxy 8080)"
}

logs() { compose logs --tail 30 >&2; }

# replace_etcd NAME: removes a member and its data, and adds it again. It then copies the data of the other two.
replace_etcd() {
  local name=$1 other=etcd-1 member id peer
  [[ "$name" == etcd-[123] ]] || fail "the members are etcd-1, etcd-2 and etcd-3"
  [ "$name" != "$other" ] || other=etcd-2
  for member in etcd-{1,2,3}; do
    [ "$member" = "$name" ] || wait_until 30 within "$member" etcdctl endpoint health ||
      fail "$member is not healthy, so the data of $name may be needed. Nothing was changed"
  done
  compose stop "$name"
  peer=http://$name:2380
  if within "$other" test -e /run/etcd-tls/ca.crt; then peer=https://$name:2380; fi
  id=$(within "$other" etcdctl member list | awk -F ', ' -v peer="$peer" '$4 == peer { print $1 }')
  # etcd refuses changes of its members until the others have been connected for five seconds.
  [ -z "$id" ] || wait_until 30 within "$other" etcdctl member remove "$id" || fail "cannot remove $name"
  compose rm --force "$name"
  docker volume rm --force "${COMPOSE_PROJECT_NAME}_$name"
  wait_until 30 within "$other" etcdctl member add "$name" --peer-urls "$peer" >/dev/null || fail "cannot add $name"
  TRITON_ETCD_STATE=existing compose up --detach --no-build --no-deps "$name"
  wait_until "$START_SECONDS" within "$name" etcdctl endpoint health 2>/dev/null || { logs; fail "$name does not join"; }
  say "$name has joined again"
}

state() { within web-2 curl -sf --max-time 10 "http://127.0.0.1:8080/api/v1/videos/$1"; }

is_ready() {
  local video
  video=$(state "$1") || return 1
  [[ "$video" != *'"state":"failed"'* ]] || fail "the video failed: $video"
  [[ "$video" == *'"state":"ready"'* ]]
}

# The header with which `smoke` uploads, and gets the original.
AUTHORIZATION=()

# Creates the first administrator and a token, once. Earlier versions have no accounts.
protect() {
  local token
  [ ${#AUTHORIZATION[@]} -eq 0 ] || return 0
  within web-1 tritonctl user list >/dev/null 2>&1 || return 0
  token=$(within web-1 sh -euc '
    export HOME=/tmp
    echo "smoke test password" >/tmp/password
    tritonctl user add smoke --role admin --password-file /tmp/password >&2
    unset TRITON_CLUSTER_SECRET_FILE
    tritonctl login smoke --password-file /tmp/password
    tritonctl token create smoke --scope read --scope upload --scope manage')
  AUTHORIZATION=(-H "Authorization: Bearer $token")
}

# Uploads a clip to one web service, and plays it through the other one and through the proxy.
smoke() {
  local id answer proxy
  say "A video in through web-1, out through web-2"
  within web-1 ffmpeg -v error -f lavfi -i testsrc2=size=640x360:rate=30:duration=10 -f lavfi -i sine=duration=10 \
    -c:v libx264 -preset ultrafast -pix_fmt yuv420p -c:a aac -shortest -f mp4 -y /tmp/clip.mp4
  answer=$(within web-1 curl -sS --fail-with-body --retry 3 "${AUTHORIZATION[@]}" -F title=Smoke -F visibility=public -F file=@/tmp/clip.mp4 http://web-1:8080/api/v1/videos) ||
    { logs; fail "web-1 refuses the upload: $answer"; }
  id=$(sed -n 's/.*"id":"\([^"]*\)".*/\1/p' <<<"$answer")
  [ -n "$id" ] || fail "no id in the answer: $answer"
  wait_until "$TRANSCODE_SECONDS" is_ready "$id" || { logs; fail "not transcoded after $TRANSCODE_SECONDS s: $(state "$id")"; }
  plays "http://web-2:8080/media/$id" 300
  plays "http://proxy:8080/media/$id" 300
  within web-1 curl -sf -o /tmp/original.mp4 "${AUTHORIZATION[@]}" "http://proxy:8080/api/v1/videos/$id/download"
  within web-1 cmp /tmp/original.mp4 /tmp/clip.mp4
  proxy=$(compose port proxy 8080)
  curl -sf "http://$proxy/api/v1/videos?q=smoke" | grep "$id" >/dev/null || fail "the published port does not list the video"
  within web-1 rm /tmp/clip.mp4 /tmp/original.mp4
  within web-1 tritonctl cluster status
}

# plays BASE FRAMES: fails unless both manifests play, and have this number of frames.
plays() {
  local manifest frames
  for manifest in manifest.mpd master.m3u8; do
    frames=$(within web-1 ffprobe -v error -select_streams v:0 -count_packets -show_entries stream=nb_read_packets \
      -of csv=p=0 "$1/$manifest" | awk 'NF && !found++')
    [ "${frames%%,*}" = "$2" ] || fail "$1/$manifest has ${frames:-no} frames, not $2"
    within web-1 ffmpeg -v error -xerror -i "$1/$manifest" -f null -
  done
}

# lists PROXY: succeeds if the proxy lists the video of `smoke`.
lists() { curl -sf --max-time 20 "$1/api/v1/videos?q=smoke" | grep Smoke >/dev/null; }

# A new cluster has an etcd that only answers clients with a certificate.
protected_etcd() {
  say "etcd demands a client certificate"
  local tls=/run/tritontube/etcd url=https://etcd-1:2379/version
  within web-1 curl -sSf -o /dev/null --cacert $tls/ca.crt --cert $tls/client.crt --key $tls/client.key $url
  if within web-1 curl -sf --cacert $tls/ca.crt $url; then fail "etcd answers a client without a certificate"; fi
}

# Only the token opens the metrics to other containers, and a new cluster encrypts the traffic of its nodes.
protected_services() {
  say "The metrics need the token, and the nodes use TLS"
  local url token
  token=$(within web-1 cat /run/metrics/metrics.token)
  for url in http://{proxy:8080,web-2:8080,worker-1:8080,storage-1:8090}/metrics; do
    [ "$(within web-1 curl -s -o /dev/null -w '%{http_code}' "$url")" = 401 ] || fail "$url needs no token"
    within web-1 curl -sSf -o /dev/null -H "Authorization: Bearer $token" "$url"
  done
  within web-1 tritonctl --json node list | jq --exit-status 'all(.items[]; .tls)' >/dev/null || fail "a node has no TLS"
}

# The proxy answers although a web service has just died.
dead_web_service() {
  local proxy
  proxy=http://$(compose port proxy 8080)
  say "A dead web service behind the proxy"
  compose kill web-1
  for _ in 1 2 3 4 5 6; do lists "$proxy" || fail "the proxy does not use the other web service"; done
}

# The cluster starts although an etcd member has lost its data and a storage node is broken. Then the member is replaced.
broken_start() {
  say "A start with a broken etcd member and a broken storage node"
  compose stop --timeout 5 web-1 web-2 worker-1 etcd-3 storage-4
  compose rm --force etcd-3 storage-4
  docker volume rm "${COMPOSE_PROJECT_NAME}_etcd-3"
  printf 'services:\n  storage-4:\n    command: ["false"]\n' >"$SCRATCH/broken.yaml"
  compose --file compose.yaml --file "$SCRATCH/broken.yaml" up --detach --no-build || fail "the cluster does not start"
  wait_until "$START_SECONDS" ready web-1 || { logs; fail "web-1 is not ready"; }
  lists "http://$(compose port proxy 8080)" || fail "the cluster does not list its video"
  replace_etcd etcd-3
  # From now on, changes need the new member.
  compose stop etcd-1
  wait_until 60 within web-1 sh -c 'echo "another test password" >/tmp/password && tritonctl user add second --password-file /tmp/password' ||
    { logs; fail "the new member does not count for the quorum"; }
}

# Runs the chaos test: viewers, uploaders and an administrator use the containers while faults stop them and cut their network.
chaos() {
  local seed=()
  [ -z "$CHAOS_SEED" ] || seed=(--seed "$CHAOS_SEED")
  say "Chaos for $CHAOS_MINUTES minutes; the report is $CHAOS_REPORT"
  mkdir -p "$(dirname "$CHAOS_REPORT")"
  "$TARGET/release/chaos" compose --project "$COMPOSE_PROJECT_NAME" --replicas "${TRITON_REPLICAS:-3}" \
    --minutes "$CHAOS_MINUTES" "${seed[@]}" --report "$CHAOS_REPORT"
}

# Removes the containers with their data, and the additional node of the chaos test.
remove() {
  docker rm --force --volumes "$COMPOSE_PROJECT_NAME-chaos-storage-5" >/dev/null 2>&1 || true
  docker volume rm "$COMPOSE_PROJECT_NAME-chaos-storage-5" >/dev/null 2>&1 || true
  compose down --volumes --remove-orphans --timeout 5 >/dev/null 2>&1
}

# Keeps the images without programs for the next run.
clean_up_smoke() {
  remove || true
  docker image rm tritontube/{source,storage,web}:"$TRITON_TAG" >/dev/null 2>&1 || true
  rm -rf "$SCRATCH"
}

test_smoke() {
  export COMPOSE_PROJECT_NAME="${COMPOSE_PROJECT_NAME:-tritontube}-smoke" TRITON_TAG=smoke TRITON_PUBLISH=127.0.0.1:0
  require_sandbox
  scripts/images.sh
  choose_builder
  SCRATCH=$(mktemp -d)
  trap clean_up_smoke EXIT
  check_source
  say "Images with the programs of $TARGET/debug"
  prebuilt storage storage-svc
  prebuilt web web-svc tritonctl triton-speech triton-parakeet
  compose build --quiet etcd-1 proxy
  # An interrupted run may have left containers.
  remove
  up
  protect
  smoke
  protected_etcd
  protected_services
  dead_web_service
  broken_start
}

# watch PROXY ID REPORT: reads the manifests, the segments and the original of the video repeatedly, and records every failed read.
watch() {
  local url urls base=$1/media/$2
  urls=$(curl -sf "$base/master.m3u8" | grep -v '^#' | while read -r playlist; do
    curl -sf "$base/$playlist" | grep -v '^#' | sed "s|^|$base/${playlist%/*}/|"
  done)
  while true; do
    for url in "$base"/{manifest.mpd,master.m3u8} $urls "$1/api/v1/videos/$2/download"; do
      if curl -sS --fail --max-time 20 -o /dev/null "$url" 2>>"$3.errors"; then echo read; else echo "failed $url"; fi >>"$3"
    done
  done
}

clean_up_upgrade() {
  local status=$?
  kill "${watcher:-}" 2>/dev/null || true
  git worktree remove --force "$SCRATCH/earlier" || true
  clean_up_smoke
  exit "$status"
}

# Builds the images with the tags `earlier` and `later`.
images_for_upgrade() {
  local service programs=(--locked --workspace --bin={web-svc,storage-svc,tritonctl})
  export TRITON_TAG=earlier
  if [ -z "${EARLIER_PROGRAMS:-}" ]; then
    cp -r web-svc/ui/dist "$SCRATCH/earlier/web-svc/ui/dist"
    CARGO_TARGET_DIR="$TARGET" cargo build "${programs[@]}" --manifest-path "$SCRATCH/earlier/Cargo.toml"
  fi
  PROGRAMS=${EARLIER_PROGRAMS:-} prebuilt storage storage-svc
  PROGRAMS=${EARLIER_PROGRAMS:-} prebuilt web web-svc tritonctl
  TRITON_TAG=later
  [ -n "${PROGRAMS:-}" ] || cargo build "${programs[@]}"
  prebuilt storage storage-svc
  prebuilt web web-svc tritonctl
  compose build --quiet etcd-1 proxy
  for service in etcd proxy; do docker tag "tritontube/$service:later" "tritontube/$service:earlier"; done
}

# test_upgrade COMMIT: upgrades one container after the other to the programs of the working copy. No read may fail.
test_upgrade() {
  export COMPOSE_PROJECT_NAME="${COMPOSE_PROJECT_NAME:-tritontube}-upgrade" TRITON_PUBLISH=127.0.0.1:0
  local service proxy id reads
  scripts/images.sh
  choose_builder
  scripts/ui.sh
  SCRATCH=$(mktemp -d)
  trap clean_up_upgrade EXIT
  git worktree add --quiet --detach "$SCRATCH/earlier" "$1"
  say "Images with the programs of $1, and with those of the working copy"
  images_for_upgrade
  export TRITON_TAG=earlier
  # The first releases had no certificates for etcd. Later ones start with their own settings.
  if grep --quiet TRITON_ETCD_TLS "$SCRATCH/earlier/compose.yaml"; then
    export COMPOSE_FILE=$SCRATCH/earlier/compose.yaml
  else
    export TRITON_ETCD_TLS=off
  fi
  remove
  up
  protect
  smoke
  proxy=http://$(compose port proxy 8080)
  id=$(curl -sf "$proxy/api/v1/videos?q=smoke" | sed -n 's/.*"id":"\([^"]*\)".*/\1/p')
  watch "$proxy" "$id" "$SCRATCH/reads" &
  watcher=$!
  export TRITON_TAG=later
  unset COMPOSE_FILE
  for service in etcd-{1,2,3} storage-{1,2,3,4} "${WEBS[@]}" worker-1; do
    say "Upgrading $service"
    compose up --detach --no-build --no-deps "$service"
    wait_until "$START_SECONDS" all_healthy || { logs; fail "$service is not healthy after its upgrade"; }
    # A release without accounts would show private videos to everybody.
    if [ "$service" = web-1 ] && ! within web-2 tritonctl user list >/dev/null 2>&1 &&
      (protect) 2>/dev/null && within web-1 tritonctl user list | grep smoke >/dev/null; then
      fail "the installation has accounts although web-2 does not know them"
    fi
  done
  sleep 5
  kill "$watcher"
  reads=$(grep -c '^read' "$SCRATCH/reads")
  if grep '^failed' "$SCRATCH/reads"; then
    cat "$SCRATCH/reads.errors"
    fail "reads failed during the upgrade"
  fi
  plays "http://proxy:8080/media/$id" 300
  protect
  smoke
  say "The upgrade lost none of $reads reads"
}

test_all() {
  export COMPOSE_PROJECT_NAME="${COMPOSE_PROJECT_NAME:-tritontube}-test" TRITON_PUBLISH="${TRITON_PUBLISH:-127.0.0.1:0}"
  require_sandbox
  scripts/install.sh run
  say "Building the chaos test"
  cargo build --release --locked --package triton-faults --bin chaos
  build
  # Remove the containers of an earlier run. With KEEP=1, those of this run stay, so that you can examine them.
  remove
  [ -n "${KEEP:-}" ] || trap remove EXIT
  up
  protect
  smoke
  chaos
  say "compose-test passed"
}

# No test may download a speech model, or take the port of a real installation.
case "${1:-}" in test | smoke | upgrade) export TRITON_SPEECH_MODEL=off TRITON_SLIDES=off TRITON_RTMP_PUBLISH=127.0.0.1:0 ;; esac

case "${1:-}" in
  up)
    build
    choose_project
    up
    ;;
  down)
    choose_project
    compose --profile move down
    ;;
  replace-etcd)
    choose_project
    replace_etcd "${2:?usage: compose.sh replace-etcd NAME}"
    ;;
  test) test_all ;;
  smoke) test_smoke ;;
  upgrade) test_upgrade "${2:?usage: compose.sh upgrade COMMIT}" ;;
  *) fail "usage: compose.sh up|down|replace-etcd NAME|test|smoke|upgrade COMMIT" ;;
esac
