"""The manifests against the schema that Kubernetes publishes, as the package kubernetes-validate brings it."""

import pathlib
import sys
import tempfile
import unittest

from artefacts import ROOT, run

# Kinds of the snapshot controller, which the schema does not have.
MORE_KINDS = "apiVersion: snapshot.storage.k8s.io/"


class Kubernetes(unittest.TestCase):
    def test_the_manifests_are_valid(self):
        with tempfile.TemporaryDirectory() as folder:
            run(sys.executable, "-m", "venv", folder)
            run(f"{folder}/bin/pip", "install", "--quiet", "--disable-pip-version-check", "kubernetes-validate")
            for name in ("strata.yaml", "strata-ceph.yaml", "csi.yaml"):
                documents = (ROOT / "deploy/kubernetes" / name).read_text().split("\n---\n")
                known = pathlib.Path(folder) / name
                known.write_text("\n---\n".join(one for one in documents if MORE_KINDS not in one))
                self.assertNotIn("ERROR", run(f"{folder}/bin/kubernetes-validate", "--strict", known), name)


if __name__ == "__main__":
    unittest.main(verbosity=2)
