"""A few kills; long_load.py has the full form."""
import unittest

import under_load
from gateway_case import on_newest_server
from harness.journal import Journal
from under_load import FIRST_OLD


@on_newest_server
class FewKills(under_load.UnderLoad):
    def test_two_gateways_beside_an_old_one(self):
        self.run_beside_old_writer(kills=3, pause=2)


class Judgement(unittest.TestCase):
    GOOD = [(0, 0), (1, FIRST_OLD), (4, 1), (5, FIRST_OLD + 1)]

    def faults(self, stored, read=()):
        journal = Journal(1)
        for line in ("A 0 0 0 1 2", "A 0 1 4 1 2", "E 0 2", *(f"R 0 {number} {offset}" for offset, number in read)):
            journal.note(line)
        return " ".join(under_load.faults_beside(journal, {0: [FIRST_OLD, FIRST_OLD + 1]}, {0: stored}))

    def test_every_kind_of_fault_beside_an_old_writer_is_noticed(self):
        first, old, second, last = self.GOOD
        self.assertEqual(self.faults(self.GOOD, read=self.GOOD[:3]), "")
        self.assertIn("following consumer", self.faults(self.GOOD, read=[first, second]))
        for stored, fault in (([first, second, last], "old writer are lost"), ([*self.GOOD, (6, FIRST_OLD + 1)], "doubled"),
                              ([first, old, last], "acknowledged records are lost"), ([*self.GOOD, (6, 1)], "duplicates"),
                              ([first, old, (3, 1), last], "not at the offset"), ([first, (0, FIRST_OLD), second, last], "rise")):
            self.assertIn(fault, self.faults(stored))
