"""An nginx on loopback with the configuration of docs/guides/proxy.md, in front of one server."""

import contextlib
import os
import pathlib
import re
import shlex
import shutil
import socket
import ssl
import subprocess
import tempfile

from nbd_certificates import make_authority, sign

ROOT = pathlib.Path(__file__).resolve().parents[2]
USUAL_PORTS = {"9000": "s3", "9001": "admin", "9002": "website", "4443": "gcs", "10000": "azure", "4445": "gce"}
FRAME = """
daemon off;
{user}
pid nginx.pid;
events {{ }}
http {{
  access_log off;
  client_body_temp_path body;
  proxy_temp_path proxy;
  fastcgi_temp_path fastcgi;
  uwsgi_temp_path uwsgi;
  scgi_temp_path scgi;
  {servers}
}}
"""


def from_manual(language):
    return re.search(rf"```{language}\n(.*?)```", (ROOT / "docs/guides/proxy.md").read_text(), re.DOTALL)[1]


def documented_options():
    """The manual's command line after `strata serve`, on free ports."""
    options = re.search(r"^strata serve (.*) &$", from_manual("sh").replace("\\\n", ""), re.MULTILINE)[1]
    return shlex.split(re.sub(r"(127\.0\.0\.1):\d+", r"\1:0", options))


def find_nginx():
    subprocess.run([ROOT / "tools/fetch_nginx.sh"], check=True, timeout=300)  # does nothing if there is one
    return shutil.which("nginx", path=f"{ROOT}/build/nginx/usr/sbin:{os.environ['PATH']}:/usr/sbin")


class Nginx:
    """Has three addresses: `secure` and `plain` for the manual's server, and `bare` with only a proxy_pass to GCS."""

    def __init__(self, listeners):
        self.listeners = listeners

    def configuration(self, certificate, key):
        text = re.sub(r"127\.0\.0\.1:(\d+)", lambda found: self.listeners[USUAL_PORTS[found[1]]], from_manual("nginx"))
        text = text.replace("listen 443 ssl;", f"listen {self.secure} ssl; listen {self.plain};")
        text = text.replace("/etc/nginx/strata/public.crt", str(certificate))
        text = text.replace("/etc/nginx/strata/private.key", str(key))
        bare = f"server {{ listen {self.bare}; location / {{ proxy_pass http://{self.listeners['gcs']}; }} }}"
        # Workers of root would run as another user, who cannot enter the folder.
        return FRAME.format(servers=text + bare, user="user root;" if os.geteuid() == 0 else "")

    def __enter__(self):
        with contextlib.ExitStack() as undo, contextlib.ExitStack() as opened:
            folder = pathlib.Path(undo.enter_context(tempfile.TemporaryDirectory(prefix="strata-nginx-")))
            authority = make_authority(folder, "authority")
            self.authority = str(authority[0])
            self.tls = ssl.create_default_context(cafile=self.authority)
            # nginx takes over the sockets that NGINX names: no other test can get their ports, and nobody has to wait.
            sockets = [opened.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(3)]
            self.secure, self.plain, self.bare = (f"127.0.0.1:{one.getsockname()[1]}" for one in sockets)
            for one in sockets:
                one.setblocking(False)
            numbers = [one.fileno() for one in sockets]
            pair = sign(folder, "proxy", authority, "IP:127.0.0.1", "serverAuth")
            (folder / "nginx.conf").write_text(self.configuration(*pair))
            process = subprocess.Popen([find_nginx(), "-p", folder, "-c", "nginx.conf", "-e", "stderr"],
                                       env={"NGINX": "".join(f"{number};" for number in numbers)}, pass_fds=numbers,
                                       stdin=subprocess.DEVNULL)
            undo.callback(process.wait, 30)
            undo.callback(process.terminate)
            self.undo = undo.pop_all()
        return self

    def __exit__(self, *_):
        self.undo.close()
