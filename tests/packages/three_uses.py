"""What every artefact must do outside the checkout: S3, an image file as a volume, and the comparison."""

import json
import pathlib
import subprocess
import tempfile

import boto3
from artefacts import free_port, run, wait_until

COMPARISON = ("compare", "--quick", "--rows", "random-io", "--runs", "1", "--seconds", "0.2")


def store_and_read(port, key="strata", secret="strata-secret"):
    s3 = boto3.client("s3", endpoint_url=f"http://127.0.0.1:{port}", region_name="us-east-1", aws_access_key_id=key,
                      aws_secret_access_key=secret)
    s3.create_bucket(Bucket="demo")
    s3.put_object(Bucket="demo", Key="hello", Body=b"world")
    assert s3.get_object(Bucket="demo", Key="hello")["Body"].read() == b"world"
    s3.close()


def check_comparison(out):
    """Both halves and the raw file were measured."""
    measured = [json.loads(path.read_text()) for path in pathlib.Path(out).glob("raw/random-io/*.run.json")]
    assert measured and not any(one.get("failed") for one in measured), measured
    assert (pathlib.Path(out) / "report.html").stat().st_size > 0
    assert (pathlib.Path(out) / "report-random-io.fio").stat().st_size > 0


def do_all(program):
    """With a PATH that has only what attaching needs: no fio, no compiler, no apt."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        folder, port = pathlib.Path(name), free_port()
        (folder / "bin").mkdir()

        def strata(*words):
            return run(program, *words, cwd=folder, env={"PATH": str(folder / "bin")})
        for tool in ("mount", "umount"):
            (folder / "bin" / tool).symlink_to(f"/usr/bin/{tool}")
        run("mkfs.ext4", "-q", folder / "disk.img", "16M")
        listeners = {f"STRATA_{api}": "off" for api in ("ADMIN", "NBD", "GCS", "AZURE", "GCE")}
        with open(folder / "log", "wb") as log, subprocess.Popen(
                [program, "serve", "--s3", str(port)], cwd=folder, env=listeners, stdout=log, stderr=log) as server:
            try:
                wait_until(lambda: "server.ready" in (folder / "log").read_text(), 30, "the server")
                store_and_read(port)
                strata("volume", "attach", "disk.img", "--mount", "mnt")
                try:
                    (folder / "mnt/hello").write_text("world")
                finally:
                    strata("volume", "detach", "disk.img")
            finally:
                server.terminate()
        assert run("debugfs", "-R", "cat hello", folder / "disk.img") == "world"
        strata(*COMPARISON, "--out", "out")
        check_comparison(folder / "out")
