"""`strata volume attach` and `detach` after a killed server has left requests of the kernel's NBD client unanswered,
in a virtual machine."""

import tempfile
import unittest

import guest_machine
import nbd_guest_test
from strata_server import ACCESS_KEY, BINARY, SECRET_KEY

SCRIPT = """
# The machine cannot be switched off while a request is lost.
trap 'for device in /dev/nbd[0-2]; do nbd-client -d $device || true; done' EXIT
has_ended() { ! kill -0 $1 2> /dev/null; }
ends() { echo "$*"; "$@" & local command=$!; wait_for has_ended $command; wait $command; }
is_full() { read -r reads writes < /sys/block/$1/inflight; [ $((reads + writes)) -ge 128 ]; }
is_busy() { read -r reads writes < /sys/block/$1/inflight; [ $reads -ge 16 ]; }
lose_requests() {
  local device=$(basename "$(findmnt -no SOURCE /mnt/d)")
  fio --name=lost --filename=/mnt/d/data --rw=randread --bs=4k --iodepth=512 --ioengine=libaio --direct=1 \\
    --time_based --runtime=600 > /dev/null &
  reader=$!
  wait_for is_busy $device
  echo unflushed > /mnt/d/unflushed
  kill -STOP $server
  wait_for is_full $device
  kill -KILL $server
  wait $server || true
}
reader_fails() { wait_for has_ended $reader; if wait $reader; then echo "READ FROM THE DEAD"; exit 1; fi; }

strata volume create db 128M
strata volume create other 16M
strata volume attach db --as nbd
# A large write of the lazy initialization would fill the socket before the queue is full.
mkfs.ext4 -q -b 4096 -E lazy_itable_init=0 /dev/nbd0
strata volume attach db --mount /mnt/d
dd if=/dev/zero of=/mnt/d/data bs=1M count=16 status=none
echo kept > /mnt/d/kept
mkdir /mnt/d/inner
sync

echo "A copy of the data folder has no claim to the device."
cp -a $data /tmp/copy
data=/tmp/copy ends strata volume detach db
dd if=/mnt/d/data of=/dev/null bs=4k count=1 iflag=direct status=none

echo "A device that works is not forced away, although its server seems to be gone."
mv $data/control.sock $data/server.lock /tmp
exec 5< /mnt/d/kept
if ends strata volume detach db 2> /tmp/refused; then echo "DETACHED WHILE IN USE"; exit 1; fi
grep "is in use" /tmp/refused
exec 5<&-
mv /tmp/control.sock /tmp/server.lock $data
dd if=/mnt/d/data of=/dev/null bs=4k count=1 iflag=direct status=none

echo "A device whose reads fail now and then is not taken for another disk's."
for seed in $(seq 8); do
  strata volume set db --layer fault:on=read,probability=0.5,seed=$seed
  strata volume detach db
  expect "mounts with seed $seed" "$(grep -c /mnt/d /proc/mounts)" 0
  strata volume set db --layer none
  strata volume attach db --as nbd --mount /mnt/d
done

echo "A refusal leaves the device connected."
mount -t tmpfs tmpfs /mnt/d/inner
exec 5< /mnt/d/kept
lose_requests
serve 5<&-
if ends strata volume detach db 2> /tmp/refused; then echo "DETACHED UNDER A MOUNT"; exit 1; fi
grep "stays attached" /tmp/refused
is_full nbd0
umount /mnt/d/inner

echo "attach mounts the volume again."
ends strata volume attach db
reader_fails
exec 5<&-
expect "flushed file" "$(cat /mnt/d/kept)" kept

echo "detach needs no server."
lose_requests
ends strata volume detach db
reader_fails
expect "mounts" "$(grep -c /mnt/d /proc/mounts)" 0
is_free() { [ ! -e /sys/block/nbd0/pid ] && [ ! -e /sys/block/nbd1/pid ]; }
wait_for is_free

echo "A device that has gone to another volume stays connected."
serve
expect "device" "$(strata volume attach other --as nbd)" /dev/nbd0
nbd-client -d /dev/nbd0
wait_for is_free
expect "reused" "$(strata volume attach db --as nbd --mount /mnt/d)" /dev/nbd0
ends strata volume detach other
dd if=/mnt/d/data of=/dev/null bs=4k count=1 iflag=direct status=none

echo "A backup that holds the lock is no server."
kill -KILL $server
wait $server || true
exec 6< $data/server.lock
flock 6
strata volume detach db
wait_for is_free
"""


class NbdLostGuest(unittest.TestCase):
    def test_attach_and_detach_end_although_lost_requests_fill_the_queue(self):
        nbd_guest_test.require()
        server = nbd_guest_test.SERVER.format(binary=guest_machine.in_guest(BINARY), user=ACCESS_KEY,
                                              password=SECRET_KEY)
        with tempfile.TemporaryDirectory() as folder:
            machine = guest_machine.GuestMachine(folder, nbd_guest_test.PRELUDE + server + SCRIPT, memory="1G",
                                                 devices=nbd_guest_test.NETWORK, modules=nbd_guest_test.MODULES)
            status = machine.run()
        # The kernel and fio log each request that fails.
        said = "\n".join(line for line in machine.output if not line.startswith(("[", "fio: io_u")))
        self.assertEqual(status, 0, said[-4000:])


if __name__ == "__main__":
    unittest.main()
