"""Compute Engine's table of parameters against its discovery document and a running server."""

import unittest

from emulated import Emulated
from parameters import google_model
from parameters.check import ALL, TableCheck
from parameters.disk_stages import Ec2Stage, GceStage
from parameters.gce_scenes import SCENES, fill_lists
from parameters.scenes import Scene, field_of, with_other_entries
from plain_http import Line


class GceParameters(TableCheck, Emulated):
    api = "gce"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        ec2 = Ec2Stage(cls.enterClassContext(Line(cls.server.s3_address)))
        cls.stage = GceStage(cls.enterClassContext(Line(cls.listeners["gce"])), ec2)
        cls.model = {name.removeprefix("compute."): one for name, one in google_model.described("compute").items()}
        fill_lists(cls.stage)

    def described(self):
        return self.model

    def probes(self):
        common = [field_of(entry.name) + "=true" for entry in self.table.operations[ALL].values()
                  if entry.use in ("refused", "harmless") and entry.name != "body:kind"]
        scenes = [*SCENES, Scene("zones.get", " ".join(common))]
        return self.stage.probes(with_other_entries(scenes, self.table, "{}=true".format))


if __name__ == "__main__":
    unittest.main()
