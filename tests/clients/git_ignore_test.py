"""`git add .` in a project takes nothing of a server's data folder, and all of the user's own files."""

import contextlib
import os
import shutil
import subprocess
import unittest

from strata_server import StrataServer


@unittest.skipUnless(shutil.which("git"), "git is not installed")
class GitIgnore(unittest.TestCase):
    def setUp(self):
        self.server = StrataServer(arguments=["--testing", "--buckets", "some", "--gcs", "off", "--azure", "off"])
        self.addCleanup(self.server.__exit__)
        self.data = self.server.data
        self.git("init", "-q")

    def git(self, *arguments):
        environment = {"PATH": os.environ["PATH"], "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
        return subprocess.run(["git", *arguments], cwd=self.server.folder, env=environment, capture_output=True,
                              text=True, check=True, timeout=60).stdout

    def added_after_use(self):
        self.server.start()
        self.server.boto3().put_object(Bucket="some", Key="key", Body=b"x", ServerSideEncryption="AES256")
        self.server.create_volume(f"disk-{self.server.process.pid}", "1M")
        self.server.run_verb("clock", "advance", "1s")
        self.server.kill()
        return self.git("ls-files", "--others", "--exclude-standard", "data").splitlines()

    def test_a_new_folder_and_one_of_an_earlier_release(self):
        self.assertEqual(self.added_after_use(), [])
        (self.data / ".gitignore").unlink()
        self.assertEqual(self.added_after_use(), [])
        (self.data / "of-a-later-release").touch()
        self.assertEqual(self.git("ls-files", "--others", "--exclude-standard", "data"), "")
        self.assertNotIn("gitignore", self.server.log())

    def test_a_folder_with_files_of_the_user(self):
        (self.data / "src").mkdir(parents=True)
        for name in ("keys.py", "src/keys"):
            (self.data / name).touch()
        self.server.arguments += ["--drive", str(self.data / "my [1] drive"),
                                  "--kms-key-file", str(self.data / "src/kms")]
        self.assertEqual(self.added_after_use(), ["data/keys.py", "data/src/keys"])

    def test_the_current_folder_while_it_is_still_empty(self):
        self.data.mkdir()
        self.server.binary = os.path.abspath(self.server.binary)
        with contextlib.chdir(self.data):
            self.assertEqual(self.added_after_use(), [])
        (self.data / "main.py").touch()
        self.assertEqual(self.git("ls-files", "--others", "--exclude-standard", "data"), "data/main.py\n")

    def test_the_logins_that_clients_store_after_strata_env(self):
        self.data.mkdir()
        (self.data / "main.py").touch()
        self.added_after_use()
        for name in ("aws-credentials", "gcloud-config", "azure-config"):
            (self.data / name).touch()
        self.assertEqual(self.git("ls-files", "--others", "--exclude-standard", "data"), "data/main.py\n")

    def test_the_file_of_the_user_stays_and_the_log_warns(self):
        self.data.mkdir()
        (self.data / ".gitignore").write_text("*.o\n")
        self.assertIn("data/keys", self.added_after_use())
        self.assertEqual((self.data / ".gitignore").read_text(), "*.o\n")
        self.assertIn("may take the master keys", self.server.log())

    def test_the_server_starts_where_the_file_cannot_be_written(self):
        (self.data / ".gitignore.tmp").mkdir(parents=True)
        self.added_after_use()
        self.assertIn("may take the master keys", self.server.log())


if __name__ == "__main__":
    unittest.main(verbosity=2)
