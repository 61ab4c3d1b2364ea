"""Runs .ci/run and the scripts of the tests in a small repository, where each stage only writes its name."""

import os
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COPIED = [".ci/run", ".gitignore", "Makefile", "rust-toolchain.toml"]
EMPTY = ["README.md", "checkers/test.py", "docs/use/live.md", "migrations/1.sql", "openapi/web.json"]
PAGE = ["web-svc/ui/index.html", "web-svc/ui/src/main.ts", "web-svc/ui/tests/a.mjs"]
FIRST_COMMAND = 'if [ "${1:-}" = --stages ]; then'
STUBS = """for name in $(compgen -A function stage_); do
  eval "$name() { echo $name | cut -c 7- | tr _ - >>\\"\\$LOG\\"; eval \\"\\${IN_$name:-}\\"; }"
done
"""
RUN_SERVER = 'cargo run --quiet --offline --package web-svc >"$LOG.printed"'


class CiCache(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.checkout = self.folder / "checkout"
        (self.folder / "bin").mkdir()
        # Version managers take long to start it.
        (self.folder / "bin/python3").symlink_to(sys.executable)
        for file in COPIED + EMPTY + PAGE:
            self.write(file, "")
        shutil.copytree(ROOT / "scripts", self.checkout / "scripts", ignore=shutil.ignore_patterns("linters"))
        for file in COPIED:
            shutil.copy(ROOT / file, self.checkout / file)
        self.write(
            "scripts/test.sh", (ROOT / "scripts/test.sh").read_text().replace(FIRST_COMMAND, STUBS + FIRST_COMMAND)
        )
        self.write("scripts/install.sh", "#!/bin/sh\n").chmod(0o755)
        self.write("Cargo.toml", '[workspace]\nresolver = "3"\nmembers = ["*-svc", "admin-cli", "crates/*"]\n')
        for package in ["admin-cli", "storage-svc", "crates/media", "web-svc"]:
            self.write(f"{package}/src/lib.rs", "")
            manifest = f'[package]\nname = "{Path(package).name}"\nedition = "2024"\n[dependencies]\n'
            self.write(f"{package}/Cargo.toml", manifest + 'media.path = "../crates/media"\n' * (package == "web-svc"))
        self.write("web-svc/src/main.rs", 'fn main() { print!("{}", include_str!("../../migrations/1.sql")) }')
        self.shell("cargo generate-lockfile --offline && git init && git add . && git commit -m First")

    def write(self, file, text):
        path = self.checkout / file
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def shell(self, command, status=0, **variables):
        """Returns the stages that have run."""
        log = self.folder / "log"
        log.write_text("")
        env = {name: value for name, value in os.environ.items() if name.endswith("HOME")}
        env |= {f"GIT_{role}_{part}": "test" for role in ["AUTHOR", "COMMITTER"] for part in ["NAME", "EMAIL"]}
        env |= {"PATH": f"{self.folder}/bin:{os.environ['PATH']}", "GIT_CONFIG_GLOBAL": os.devnull, "LOG": str(log)}
        env |= {"CI_CACHE": str(self.folder / "cache"), **variables}
        result = subprocess.run(["bash", "-c", command], cwd=self.checkout, env=env, capture_output=True, text=True)
        self.printed = result.stdout + result.stderr
        self.assertEqual(result.returncode, status, self.printed)
        return set(log.read_text().split())

    def ci(self, status=0, **variables):
        return self.shell(".ci/run", status, **variables)

    def test_new_clone_skips_what_has_passed_and_says_so(self):
        self.assertLessEqual({"lint", "api", "browser"}, self.ci())
        self.shell("git clone . ../clone")
        self.checkout = self.folder / "clone"
        ran = {stage for stage in self.ci() if not stage.startswith(("install", "build"))}
        self.assertEqual(ran, {"repository", "hooks"})
        for stage in ["lint", "api", "browser"]:
            self.assertRegex(self.printed, f"Skipped, because .*: .*{stage}")
        self.assertNotIn("FAILED", self.printed)
        self.assertTrue((self.checkout / "test-output/reports/stages.txt").exists())

    def test_make_test_never_skips(self):
        self.ci()
        self.assertLessEqual({"page", "unit", "commands", "api", "journey"}, self.shell("make test"))

    def test_change_runs_only_the_stages_that_read_it(self):
        self.ci()
        for file, runs, skips in [
            ("docs/use/live.md", {"commands", "help"}, {"lint", "api", "browser"}),
            ("web-svc/ui/src/main.ts", {"page", "browser"}, {"clippy", "integration"}),
            ("crates/media/src/lib.rs", {"integration", "browser"}, {"openapi"}),
            ("new-folder/file", {"openapi", "page", "integration"}, set()),
        ]:
            self.write(file, "changed")
            self.assertEqual(self.ci() & (runs | skips), runs, file)

    def test_failed_stage_runs_again(self):
        self.ci(status=2, IN_stage_api="false")
        self.assertEqual(self.ci() & {"unit", "api", "browser"}, {"api", "browser"})

    def test_other_tool_runs_everything(self):
        everything = self.ci()
        (self.folder / "bin/ffmpeg").write_text("another version")
        self.assertEqual(self.ci(), everything)

    def test_doubtful_run_records_nothing(self):
        for variables in [
            {"RUST_TESTS": "test(one)"},
            {"IN_stage_api": 'echo NOT TESTED >"$TEST_REPORTS/not-tested.txt"'},
            {"IN_stage_api": "echo changed >docs/use/live.md"},
            {"IN_stage_api": f"touch {self.folder}/bin/new-tool"},
        ]:
            self.ci(**variables)
            self.assertEqual(os.listdir(self.folder / "cache/passed"), [], variables)
        self.assertEqual((self.folder / "cache/checkout/docs/use/live.md").read_text(), "")

    def test_cargo_compiles_an_older_file_but_no_unchanged_one(self):
        def build(text):
            os.utime(self.write("migrations/1.sql", text), (0, 0))
            self.ci(IN_stage_build=RUN_SERVER)
            self.assertEqual((self.folder / "log.printed").read_text(), text)
            return (self.folder / "cache/target/debug/web-svc").stat().st_mtime_ns

        build("new")
        self.assertEqual(build("old"), build("old"))

    def test_copy_keeps_only_downloads_of_earlier_runs(self):
        copy = self.folder / "cache/checkout"
        self.ci(IN_stage_build='mkdir -p .run/tool web-svc/ui/dist "$TARGET/debug"; touch "$TARGET/debug/former"')
        (self.checkout / "migrations/1.sql").unlink()
        self.ci()
        paths = [".run/tool", "web-svc/ui/dist", "migrations/1.sql", "../target/debug/former"]
        self.assertEqual([path for path in paths if (copy / path).exists()], [".run/tool"])
        self.write("scripts/install.sh", "#!/bin/sh\n# another version\n")
        self.ci()
        self.assertFalse((copy / ".run/tool").exists())

    def test_build_from_the_future_is_removed(self):
        built = self.write("../cache/target/built", "")
        os.utime(built, (time.time() + 3600,) * 2)
        self.ci()
        self.assertFalse(built.exists())

    def test_changed_runs_the_readers_of_a_deleted_file(self):
        self.assertEqual(self.shell("make test-changed"), set())
        self.shell("git rm web-svc/ui/src/main.ts && git commit -m Second")
        self.assertEqual(
            self.shell("make test-changed BASE=HEAD~") & {"build", "browser", "clippy"}, {"build", "browser"}
        )
        self.assertIn("the Rust tests: package(web-svc)\n", self.printed)
