"""Runs isolated_tests.py with a real test program. A runner that hides a failure would make all other tests useless."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from run_summary import read_tests

SOURCE = r"""
static USED: std::sync::OnceLock<()> = std::sync::OnceLock::new();
#[test] fn alone() { USED.set(()).unwrap() }
#[test] fn alone_too() { USED.set(()).unwrap() }
#[test] fn panics() { panic!("the \x1b cause") }
#[test] fn aborts() { std::process::abort() }
#[test] fn exits() { std::process::exit(0) }
#[test] #[ignore] fn resting() { panic!() }
"""
ISOLATED = "web-0123456789abcdef"
SHARED = "triton_records-0123456789abcdef"


class IsolatedTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        subprocess.run(["rustc", "--test", "-o", cls.folder / SHARED, "-"], input=SOURCE, text=True, check=True)
        (cls.folder / ISOLATED).hardlink_to(cls.folder / SHARED)

    def run_sample(self, *arguments, program=ISOLATED):
        command = [sys.executable, Path(__file__).with_name("isolated_tests.py"), "--program", self.folder / program]
        return subprocess.run([*command, *arguments], cwd=self.folder, capture_output=True, text=True, check=False)

    def test_tests_share_no_state(self):
        run = self.run_sample("alone")
        self.assertEqual(run.returncode, 0)
        self.assertIn("2 passed; 0 failed", run.stdout)

    def test_unit_tests_share_a_process(self):
        self.assertEqual(self.run_sample("alone", program=SHARED).returncode, 101)

    def test_each_test_of_a_shared_process_counts(self):
        self.assertIn("1 passed; 0 failed; 1 ignored", self.run_sample("alone_too", "resting", program=SHARED).stdout)

    def test_early_end_of_a_shared_process_fails_the_run(self):
        for name in ["panics", "aborts", "exits"]:
            self.assertEqual(self.run_sample("alone_too", name, program=SHARED).returncode, 101, name)

    def test_every_early_end_fails_the_run(self):
        for name in ["panics", "aborts", "exits"]:
            self.assertEqual(self.run_sample(name).returncode, 101, name)

    def test_ignored_test_runs_only_on_request(self):
        self.assertIn("0 passed; 0 failed; 1 ignored", self.run_sample("resting").stdout)
        self.assertIn("0 passed; 1 failed", self.run_sample("--ignored").stdout)

    def test_summary_gets_the_cause_of_a_failure(self):
        self.run_sample("--junit", "report.xml", "--without", "^(a|e)")
        [test] = read_tests(self.folder / "report.xml")
        self.assertIn("the cause", test.failure)
