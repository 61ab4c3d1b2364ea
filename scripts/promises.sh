#!/usr/bin/env bash
# Checks that programs and data of earlier releases work with the programs in target/debug. See checkers/releases/README.md.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/test-environment.sh

use_memory_for_files
python3 -B -m unittest discover --start-directory checkers/releases
python3 -B checkers/releases/check.py "$TARGET/debug"
