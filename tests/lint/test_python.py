"""ruff looks at every Python file that is not exempt, mypy at those in tools/."""
import lint_case

import python


class Python(lint_case.LintCase):
    def setUp(self):
        super().setUp()
        try:
            python.programs()
        except python.NotInstalled as reason:
            self.skipTest(str(reason))
        self.tree({python.EXEMPT: "tools/a/old.py\n", "tools/a/old.py": "import os\nn: int = 'one'\n"})

    def test_an_unused_import_is_found_in_a_test(self):
        self.tree({"tests/test_a.py": "import os\n"})
        self.assert_found(python, "tests/test_a.py:1: ")

    def test_a_tool_has_annotations_and_keeps_to_them(self):
        self.tree({"tools/a/new.py": "def f(x):\n    return x\n\n\nn: int = 'one'\n"})
        self.assert_found(python, "no-untyped-def", "assignment")

    def test_exempt_files_may_be_imported_and_tests_need_no_annotations(self):
        self.tree({"tools/a/user.py": "import old\n\nprint(old.n)\n", "tests/test_a.py": "def f(x):\n    return x\n"})
        self.assert_clean(python)
