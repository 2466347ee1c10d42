; The volume "fio" of a server with the default address. The jobs overwrite it.
ioengine=nbd
uri=nbd://127.0.0.1/fio
size=256m
