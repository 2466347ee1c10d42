// The lines that make a volume a disk: on this server, on another host, in a virtual machine.
import type { ServerStatus, Volume } from "control-api";
import { control } from "../api/control";
import { useLoad } from "../app/load";
import { CopyLine, Loading, Notice, Problem } from "../ui/parts";

// Only what a shell would read in another way gets quotes.
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replace(/'/g, "'\\''")}'`;
}

function hostOf(listener: string): string {
  const host = listener.replace(/:\d+$/, "");
  const any = host === "0.0.0.0" || host === "[::]" || host === "";
  return any ? location.hostname : host;
}

export function attachLines(volume: string, status: ServerStatus): { here: string[]; socket: string; far: string[] } {
  const { nbd, nbd_socket: socket } = status.listeners;
  const name = shellWord(volume);
  // The command finds a server in ./strata-data by itself; others it has to be told.
  const folder = socket?.endsWith("/nbd.sock") ? socket.slice(0, -"/nbd.sock".length) : status.data;
  const data = folder.endsWith("/strata-data") ? "" : ` --data ${shellWord(folder)}`;
  const far: string[] = [];
  if (nbd) {
    const host = hostOf(nbd);
    const port = nbd.slice(nbd.lastIndexOf(":") + 1);
    far.push(`nbd-client ${host} ${port} -N ${name} -b 512 -C 4 /dev/nbd0`,
             `qemu-system-x86_64 -drive file=nbd://${host}:${port}/${name},format=raw,if=virtio`);
  }
  return {
    here: [`strata volume attach ${name}${data}`,
           `strata volume attach ${name}${data} --mkfs ext4 --mount /mnt/${name}`],
    socket: socket ? `nbdinfo ${shellWord(`nbd+unix:///${volume}?socket=${socket}`)}` : "", far,
  };
}

export function Attach({ volume }: { volume: Volume }) {
  const { data, error } = useLoad(() => control("GET /v1/status"), []);
  if (!data) return error ? <Problem text={error} /> : <Loading />;
  const { here, far, socket } = attachLines(volume.name, data);
  const near = /^(127\.|localhost|\[::1\])/.test(data.listeners["nbd"] ?? "");
  return (
    <section className="block">
      <h2>Attach it</h2>
      <CopyLine label="On this server, as a block device" text={here[0] ?? ""} />
      <CopyLine label="With a new filesystem, mounted" text={here[1] ?? ""} />
      {far[0] && <CopyLine label={near ? "With the kernel's NBD client" : "On another Linux host"}
        text={far[0]} />}
      {far[1] && <CopyLine label="In a virtual machine" text={far[1]} />}
      {near && <p className="help">NBD listens on this machine only. For other hosts, start the server
        with --nbd 0.0.0.0:10809 and TLS.</p>}
      {!far[0] && socket && <CopyLine label="Over the server's socket" text={socket} />}
      {data.nbd_tls === "required" && <Notice>Connections from other hosts need TLS here: see the
        client's options for certificates.</Notice>}
    </section>
  );
}
