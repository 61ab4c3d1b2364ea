"""Checks the inputs that the stages have in this repository. A missing input would let CI skip a failing test."""

import unittest
from pathlib import Path

from stage_inputs import Repository, read_stages

ROOT = Path(__file__).resolve().parent.parent


@unittest.skipUnless((ROOT / ".git").exists(), "git lists the files")
class StageInputs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        stages = read_stages(ROOT)
        cls.repository = Repository(ROOT, stages)
        cls.inputs = {
            stage.name: cls.repository.inputs(stage.roots)
            for stage in stages
            if stage.roots and stage.tier != "test-release"
        }

    def readers(self, file):
        self.assertTrue((ROOT / file).exists(), f"{file} has moved")
        return {stage for stage, files in self.inputs.items() if file in files}

    def test_manual_needs_only_its_commands_and_help(self):
        self.assertEqual(self.readers("docs/use/scripts.md"), {"commands", "help"})

    def test_page_needs_no_rust_tests_but_those_of_the_api(self):
        expected = {"lint", "page", "api", "journey", "help", "browser", "checkers"}
        self.assertEqual(self.readers("web-svc/ui/src/site/help/Help.svelte"), expected)

    def test_media_crate_needs_every_stage_that_runs_our_code(self):
        self.assertEqual(self.readers("crates/media/src/lib.rs"), self.inputs.keys() - {"openapi", "ci-cache"})

    def test_migration_needs_every_stage(self):
        self.assertEqual(self.readers("migrations/0001_records.sql"), self.inputs.keys())

    def test_stage_reads_the_files_that_its_tests_name(self):
        for stage, file in [
            ("integration", "docs/run/security.md"),
            ("integration", "docs/run/etcd.md"),
            ("integration", "openapi/web.json"),
            ("browser", "docs/use/embedding.md"),
            ("checkers", "openapi/web.json"),
            ("page", "crates/api/src/rest/viewing.rs"),
        ]:
            with self.subTest(file):
                self.assertIn(stage, self.readers(file))

    def test_stage_reads_the_programs_that_the_server_starts(self):
        self.assertIn("browser", self.readers("crates/speech/src/main.rs"))

    def test_page_that_a_message_recommends_is_no_input(self):
        self.assertNotIn("api", self.readers("docs/reference/limits.md"))
