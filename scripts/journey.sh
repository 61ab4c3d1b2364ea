#!/usr/bin/env bash
# Uploads a video in Chromium, and plays it on a cluster that has lost a storage node.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/test-lanes.sh

node_test journey web-svc/ui/tests/browser/journey.test.mjs
