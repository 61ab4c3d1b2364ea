#!/usr/bin/env bash
# Tests the Helm chart with a Kubernetes of its own, without Docker. The logs are in test-output/helm.
#   helm-test.sh        both parts
#   helm-test.sh forms  installs and upgrades each form, with only the control plane
#   helm-test.sh pods   runs the pods with a kubelet. PROGRAMS names a folder with built programs, by default target/debug
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

# check PART [--kubelet]
check() {
  export LOGS=$PWD/test-output/helm/$1
  rm -rf "$LOGS"
  mkdir -p "$LOGS"
  deploy/helm/test/isolated "${@:2}" python3 -B -u "deploy/helm/test/check_$1.py"
}

[[ "${1:-}" =~ ^(forms|pods|)$ ]] || fail "usage: helm-test.sh [forms|pods]"
PROGRAMS=$(realpath --canonicalize-missing "${PROGRAMS:-$TARGET/debug}")
PATH=$PROGRAMS:$PWD/.run/kubernetes/bin:$PWD/.run/kubernetes/debian/usr/bin:$PATH:/usr/sbin
scripts/install.sh kubernetes

[ "${1:-}" = pods ] || check forms
[ "${1:-}" != forms ] || exit 0
# With cgroup v2, a subtree gets its controllers only by a change of the cgroups above it.
if [ "$(id -u)" -ne 0 ] || [ ! -e /sys/fs/cgroup/memory/tasks ]; then
  echo "NOT TESTED: the pods of the Helm chart, whose kubelet needs root and cgroup v1" |
    tee -a ${TEST_REPORTS:+"$TEST_REPORTS/not-tested.txt"}
  exit
fi
[ -x "$PROGRAMS/web-svc" ] || fail "$PROGRAMS has no programs: run \`scripts/test.sh helm\`, which builds them"
check pods --kubelet
