"""`./dev spec` passes a check only when TLC found exactly what was expected. TLC does not run here."""
import lint_case
import spec

HOLDS = """Model checking completed. No error has been found.
5474 states generated, 1814 distinct states found, 0 states left on queue.
"""
BREAKS = "Error: Invariant Once is violated.\n"
CRASHES = "Error: Parsing or semantic analysis failed.\n"


class Spec(lint_case.LintCase):
    def test_a_model_passes_only_after_a_complete_search(self):
        self.assertEqual(spec.verdict(HOLDS, None), (True, "holds in 1,814 states"))
        for output in (BREAKS, CRASHES, ""):
            self.assertFalse(spec.verdict(output, None)[0], output)

    def test_a_canary_passes_only_by_breaking_its_own_invariant(self):
        self.assertTrue(spec.verdict(BREAKS, "Once")[0])
        for output in (HOLDS, BREAKS, CRASHES, ""):
            self.assertFalse(spec.verdict(output, "Barrier")[0], output)

    def test_a_misspelt_key_is_refused(self):
        for row in ("{ set = { Typo = 2 } }", "{ Typo = 2 }"):
            with self.assertRaisesRegex(ValueError, "M.a has unknown keys: Typo"):
                spec.parse_checks(f"[M]\ninvariants = []\nconstants.N = 1\nchecks.a = {row}\n")

    def test_every_model_has_a_fast_check_and_a_fast_canary(self):
        checks = spec.parse_checks((spec.SPEC / "checks.toml").read_text())
        fast = {(check.model, bool(check.breaks)) for check in checks if spec.TIERS[check.tier] == "fast"}
        self.assertEqual(fast, {(model.stem, canary) for model in spec.SPEC.glob("*.tla") for canary in (False, True)})
