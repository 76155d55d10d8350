"""One of two gateways is killed every 20 s, WEIR_KILLS or else nine times, and the server is restarted twice."""
import os

import under_load
from gateway_case import on_both_servers

KILLS = int(os.environ.get("WEIR_KILLS", "9"))
PAUSE_SECONDS = 20


@on_both_servers
class Alone(under_load.UnderLoad):
    def test_two_gateways(self):
        self.run_alone(KILLS, PAUSE_SECONDS)


@on_both_servers
class BesideOldWriter(under_load.UnderLoad):
    def test_two_gateways_beside_an_old_one(self):
        self.run_beside_old_writer(KILLS, PAUSE_SECONDS)
