"""Small pools that come and go. By librados, because the command `ceph` takes longer to start than a server."""

import ctypes
import json
import uuid


class Pools:
    """Of the cluster that CEPH_CONF names."""

    def __init__(self):
        self.rados = ctypes.CDLL("librados.so.2")
        self.cluster = ctypes.c_void_p()
        self.names = set()
        if (self.rados.rados_create(ctypes.byref(self.cluster), None)
                or self.rados.rados_conf_read_file(self.cluster, None)
                or self.rados.rados_conf_set(self.cluster, b"rados_mon_op_timeout", b"120")
                or self.rados.rados_connect(self.cluster)):
            raise RuntimeError("no connection to the Ceph cluster")

    def _ask(self, prefix, **arguments):
        command = ctypes.c_char_p(json.dumps({"prefix": prefix, **arguments}).encode())
        one, nothing = ctypes.c_size_t(1), ctypes.c_size_t(0)
        status = self.rados.rados_mon_command(self.cluster, ctypes.byref(command), one, None, nothing, *[None] * 4)
        if status != 0:
            raise RuntimeError(f"ceph {prefix} {arguments}: error {-status}")

    def make(self):
        name = "test-" + uuid.uuid4().hex[:12]
        self._ask("osd pool create", pool=name, pg_num=2, pgp_num=2, size=2)
        self.names.add(name)
        self._ask("osd pool application enable", pool=name, app="strata")
        return name

    def delete(self, name):
        self.names.remove(name)
        self._ask("osd pool delete", pool=name, pool2=name, yes_i_really_really_mean_it=True)

    def close(self):
        for name in list(self.names):
            self.delete(name)
        self.rados.rados_shutdown(self.cluster)
