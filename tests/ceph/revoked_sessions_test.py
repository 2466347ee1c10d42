"""A session that ends on one server has ended on the others, and on those that start later."""

import unittest

from ceph_cluster import missing_programs
from gateways import Gateways
from session_ends_test import OWNER, Sessions


@unittest.skipIf(missing_programs(), missing_programs())
class Revoked(unittest.TestCase):
    def test_on_every_server(self):
        gateways = self.enterContext(Gateways(2, environment={"STRATA_LIKE": "minio"}))
        one, two = map(Sessions, gateways.servers)
        one.make_role("first")
        one.make_role("second")
        disabled, revoked, kept = (one.make_user() for _ in range(3))
        made = [one.of_every_kind(keys) for keys in (disabled, revoked, kept, OWNER)]
        every = set(made[0])
        self.assertEqual([two.working(sessions) for sessions in made], [every] * 4)

        for status in ("Inactive", "Active"):
            two.iam().update_access_key(UserName=disabled[0], AccessKeyId=disabled[0], Status=status)
        two.revoke("--user", revoked[0])
        self.assertEqual([one.working(sessions) for sessions in made], [set(), set(), every, every])

        later = Sessions(gateways.add())
        self.assertEqual([later.working(sessions) for sessions in made], [set(), set(), every, every])
        later.revoke("--all")
        self.assertEqual([two.working(sessions) for sessions in made], [set()] * 4)

        token = one.open(OWNER)
        gateways.more["STRATA_ROOT_PASSWORD"] = "another-secret-0123456789"
        self.assertFalse(Sessions(gateways.add()).works(token))
        self.assertFalse(one.works(token))


if __name__ == "__main__":
    unittest.main(verbosity=2)
