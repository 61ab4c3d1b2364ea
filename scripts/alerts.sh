#!/usr/bin/env bash
# Checks the alert rules for Prometheus, and runs their unit tests.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

command -v promtool >/dev/null || fail "promtool is missing. \`make test-system\` installs it."
promtool check rules --lint-fatal deploy/alerts.yml
# The file with the token exists only in the container.
promtool check config --syntax-only deploy/monitoring/prometheus.yml
promtool test rules deploy/alerts.test.yml
# Helm cannot read files outside of a chart.
cmp deploy/alerts.yml deploy/helm/tritontube/alerts.yml || fail "copy deploy/alerts.yml into the chart"
