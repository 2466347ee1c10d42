"""`strata volume detach` beside a mount namespace that began after the attach, as a container's does."""

import ctypes
import os
import unittest

from attach_alone import WithoutServer
from private_mounts import enter_namespace, in_container

PR_SET_CHILD_SUBREAPER = 36


def setUpModule():
    enter_namespace()


class NewerNamespace(WithoutServer):
    def test_its_copy_of_the_fuse_mount_does_not_keep_the_file_served(self):
        # The process that serves the file becomes our child, so its exit status tells whether it had to be killed.
        self.assertEqual(ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0), 0)
        image = self.image()
        self.start_server()
        self.attach(image, "--as", "fuse")
        (file_server,) = (process for process, line in self.processes().items() if "serve-file" in line)
        with in_container("true"):
            self.detach(image)
            self.assertEqual(os.waitpid(file_server, 0)[1], 0)


if __name__ == "__main__":
    unittest.main()
