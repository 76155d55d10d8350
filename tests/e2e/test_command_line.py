"""The command line itself: help, the manual page, short options, completion."""
import shlex
import subprocess

from commands import SECONDS_MAX, Commands, json_lines, run
from harness.broker import binary
from harness.case import SharedBrokerCase


class CommandLine(Commands, SharedBrokerCase):
    def offers(self, *words):
        """What bash offers for the last of the words."""
        line = shlex.join(["weir", *words])
        script = f"""weir() {{ {shlex.quote(binary())} "$@"; }}
            source <(weir completion bash)
            COMP_LINE={shlex.quote(line)} COMP_WORDS=({line}) COMP_CWORD={len(words)}
            _weir
            echo "${{COMPREPLY[@]}}"
        """
        return subprocess.check_output(["bash", "-c", script], text=True, timeout=SECONDS_MAX).split()

    def test_completion_offers_the_words_of_the_command_in_hand(self):
        self.assertEqual(self.offers("broker", "--store", "s"), [])
        self.assertIn("s3", self.offers("cost", "--store", "s"))
        self.assertEqual(self.offers("broker", "l"), ["list"])
        self.assertEqual(self.offers("broker", "list", "--b"), ["--bootstrap"])

    def test_completion_offers_topics_and_groups_with_harmless_names(self):
        topic = self.create()
        for group in ("billing", "$(echo expanded)"):
            self.weir("group", "reset", group, "--topic", topic, "--to", "end")
        there = ("--bootstrap", self.broker.address)
        self.assertEqual(self.offers("consume", *there, topic[:-1]), [topic])
        self.assertEqual(self.offers("group", "lag", *there, ""), ["billing"])
        self.assertEqual(self.offers("consume", topic, *there, "--group", ""), ["billing"])

    def test_help_fits_the_terminal(self):
        for words in ([], ["topic"], ["produce"], ["verify"]):
            text = run("help", *words, COLUMNS="60")[0]
            self.assertEqual([line for line in text.split("\nexamples:")[0].splitlines() if len(line) > 60], [])

    def test_the_manual_has_commands_and_options(self):
        page = run("manual")[0]
        for part in (".TH WEIR 1", r".SS \&weir topic trim TOPIC", r".B \&\-b, \-\-bootstrap"):
            self.assertIn(part, page)

    def test_common_options_have_letters(self):
        topic = self.create()
        self.weir("produce", topic, "-K:", "-p", "0", stdin=b"a:1\nb:2\n")
        out, _ = run("consume", topic, "-b", self.broker.address, "-o", "json", "-f", "-n1")
        self.assertEqual([row["key"] for row in json_lines(out)], ["a"])
        self.assertIn("did you mean --group?", self.weir("consume", topic, "-group", status=2)[1])

    def test_perf_e2e_without_a_rate_is_a_wrong_command_line(self):
        self.weir("perf", "e2e", "load", status=2)
        self.assertNotIn("as fast as", run("perf", "e2e", "--help")[0])
