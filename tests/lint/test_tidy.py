"""clang-tidy reads what changed, leaves older files alone, and never trusts a stale result."""
import json
import subprocess
import sys

import lint_case

GOOD = "struct A { explicit A(int); };\n"
BAD = "struct A { A(int); };\n"


class Tidy(lint_case.LintCase):
    def setUp(self):
        super().setUp()
        sources = [self.root / "src/a" / name for name in ("old.cc", "user.cc")]
        commands = [{"directory": str(self.root), "file": str(path), "command": f"c++ -Isrc -c {path}"} for path in sources]
        self.tree({".clang-tidy": (lint_case.ROOT / ".clang-tidy").read_text(), ".gitignore": "build\n",
                   "build/release/compile_commands.json": json.dumps(commands),
                   "src/a/old.cc": BAD, "src/a/user.cc": '#include "a/outer.h"\n',
                   "src/a/outer.h": '#include "a/inner.h"\n', "src/a/inner.h": GOOD})
        self.git("init")
        self.commit()
        self.tree({"tools/lint/tidy_base.txt": "# The base.\n" + self.git("rev-parse", "HEAD")})

    def git(self, *arguments):
        settings = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
        return subprocess.run(["git", *settings, *arguments], cwd=self.root, capture_output=True, text=True, check=True).stdout

    def commit(self):
        self.git("add", "-A")
        self.git("commit", "-m", "step")

    def expect(self, arguments, status, summary):
        answer = subprocess.run([sys.executable, lint_case.ROOT / "tools/lint/tidy.py", "--root", self.root,
                                 "--build", self.root / "build/release", *arguments], capture_output=True, text=True)
        self.assertIn(summary, answer.stdout, answer.stderr)
        self.assertEqual(answer.returncode, status)

    def test_files_from_before_are_left_alone(self):
        self.expect(["--changed"], 0, "0 files")

    def test_a_committed_change_of_a_source_is_read(self):
        self.tree({"src/a/user.cc": BAD})
        self.commit()
        self.expect(["--changed"], 1, "1 files, 1 read, 1 with findings")

    def test_a_changed_header_is_read_through_a_source(self):
        self.tree({"src/a/inner.h": BAD})
        self.expect(["--changed"], 1, "inner.h:1:")

    def test_a_clean_source_is_read_again_only_when_something_behind_it_changes(self):
        self.expect([], 1, "2 read, 1 with findings")
        self.expect([], 1, "1 read, 1 with findings")
        self.tree({"src/a/inner.h": BAD})
        self.expect([], 1, "2 read, 2 with findings")

    def test_a_checkout_without_the_base_has_all_files_read(self):
        self.tree({"tools/lint/tidy_base.txt": "1" * 40})
        self.expect(["--changed"], 1, "2 files")
