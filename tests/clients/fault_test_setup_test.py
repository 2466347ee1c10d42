"""`strata fault-test --setup-once`: each run begins with what it left."""

import unittest

from fault_test_rig import FaultTestCase

ONCE = """echo >> once; put sum 0; echo '[default]' > $AWS_CONFIG_FILE
cd $FAULT_DIR; mkdir in; echo old > in/file; chmod 750 in/file; touch -d @1000 in/file; ln -s in/file link"""
AS_IT_WAS_LEFT = """echo >> each; cd $FAULT_DIR; test -L link -a -s $AWS_CONFIG_FILE -a ! -e new &&
test "$(get sum) $(cat link) $(stat -c '%a %Y' in/file)" = '0 old 750 1000'"""
SPOIL = "cd $FAULT_DIR; echo new | tee new link; rm link $AWS_CONFIG_FILE; retry put sum 1"


class SetupOnce(FaultTestCase):
    def test_it_runs_once_for_each_job_and_the_setup_for_each_run(self):
        report = self.report("--jobs", "2", "--only", "lost-answer,reset,throttle,unavailable", **{"setup-once": ONCE},
                             setup=AS_IT_WAS_LEFT, run=SPOIL, check="test $(get sum) = 1")
        self.assertTrue(report["passed"], report["text"])
        self.assertEqual([(self.folder / name).read_text().count("\n") for name in ("once", "each")],
                         [2, report["runs"]])

    def test_its_changes_to_the_private_copy_return(self):
        (self.folder / "gone").touch()
        workload = ". ./functions; test ! -e gone && rm in/made && touch gone && retry put a 1"
        report = self.report("--runs", "2", "--must-succeed", "--setup-once", "rm gone; mkdir in; touch in/made",
                             "--", "sh", "-c", workload)
        self.assertTrue(report["passed"], report["text"])
        self.assertEqual(sorted(path.name for path in self.folder.iterdir()), ["functions", "gone", "tmp"])

    def test_its_failure_and_what_cannot_be_saved_are_named(self):
        for command, message in (("exit 3", "--setup-once exited with status 3"),
                                 ("mkfifo $FAULT_DIR/events", "events is a pipe")):
            done = self.start("--setup-once", command, run="put a 1", check="true")
            self.assertEqual(done.returncode, 1)
            self.assertIn(message, done.stderr)


if __name__ == "__main__":
    unittest.main()
