#!/usr/bin/env bash
# Checks the two promises with the programs in target/debug. See checkers/releases/README.md.
#   1. A program that follows the manual of 0.6.0 keeps working, except for breaks whose step is in the changelog.
#   2. The data of every earlier release stays readable.
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source scripts/test-environment.sh

use_memory_for_files
python3 -B -m unittest discover --start-directory checkers/releases
python3 -B checkers/releases/check.py "$TARGET/debug"
