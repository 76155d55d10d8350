import lint_case

import comments


class Comments(lint_case.LintCase):
    def assert_each_found(self, what, *samples):
        for sample in samples:
            with self.subTest(sample):
                self.tree({"src/a.h": f"int first;  // Fine.\n{sample}\n"})
                self.assert_found(comments, what)
                self.assert_found(comments, "src/a.h:2: ")

    def assert_allowed(self, *samples):
        self.tree({"src/a.cc": "\n\n".join(samples) + "\n"})
        self.assert_clean(comments)

    def test_a_wide_comment_is_found(self):
        self.assert_each_found("101 columns", "// " + "x" * 98, "int a;  // " + "x" * 90, "/* " + "x" * 95 + " */")

    def test_width_counts_characters_and_spares_code_and_excuses(self):
        self.assert_allowed("// " + "…" * 97, 'auto url = "http://' + "x" * 100 + '";', "f();  // NOLINT(a): " + "x" * 100)

    def test_a_comment_that_begins_with_of_is_found(self):
        self.assert_each_found('"Of"', "/// Of the batch.", "  // Of a put.", "int a;  ///< Of a key.", "/* Of all. */")

    def test_of_is_allowed_inside_a_comment(self):
        self.assert_allowed("// Creators race.\n// Of these, one wins.", "/// Offsets are dense.", 'f("// Of a string");')

    def test_a_citation_by_number_is_found(self):
        self.assert_each_found("cites by number", "// See docs/design.md, 9.", "// See (docs/design.md,\n// 4e).",
                               "/// Duty 4b: read it.", "// As section 12 says.", "// By promise 3.", "// The floor (4e).",
                               "// See § 5.")

    def test_headings_and_rfcs_may_be_cited(self):
        self.assert_allowed('// See docs/design.md, "Commit log".', "// RFC 4648, section 10.", "// RFC 7914,\n// section 11.",
                            "// See statfs(2).", "// Durations are like 7d.", 'f("section 3");')

    def test_a_test_name_in_another_style_is_found(self):
        self.assert_each_found("snake_case", "TEST(A, ReadsAll) {}", "TEST_F(A, reads_All) {}", "TEST_P(A, reads__all) {}",
                               "TYPED_TEST(A, Reads) {}")

    def test_a_wrapped_test_name_is_found(self):
        self.tree({"tests/sim/a_test.cc": "TEST_F(A,\n       ReadsAll) {}\n"})
        self.assert_found(comments, "tests/sim/a_test.cc:2: test ReadsAll")

    def test_suites_keep_their_own_style(self):
        self.assert_allowed("TEST(S3Store, reads_a_404) {}", "TYPED_TEST_SUITE(Contract, Worlds);", "// TEST(A, NotCode)")
