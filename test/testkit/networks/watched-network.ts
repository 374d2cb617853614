/**
 * A network in which no host responds and all packets are captured, for a process started by `unshare --net --mount`.
 * Needs root, and Python for the packet socket, which Node lacks.
 */
import { execFileSync, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { isIPv4 } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";

/** Prints the destination of each new TCP connection and each datagram, except DNS responses. Captures one interface, or all. */
const WATCHER = `
import socket, sys
packets = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3))
for interface in sys.argv[1:]: packets.bind((interface, 3))
packets.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 24)
print("ready", flush=True)
OUTGOING, IPV4, IPV6, TCP, UDP, DNS, SYN_ACK, SYN = 4, 0x0800, 0x86dd, 6, 17, 53, 0x12, 0x02
while True:
    data, (_, kind, way, *_) = packets.recvfrom(96)
    if way != OUTGOING or kind not in (IPV4, IPV6): continue
    old = kind == IPV4
    head, protocol = ((data[0] & 15) * 4, data[9]) if old else (40, data[6])
    to = socket.inet_ntop(*((socket.AF_INET, data[16:20]) if old else (socket.AF_INET6, data[24:40])))
    source, port = (int.from_bytes(data[at:at + 2], "big") for at in (head, head + 2))
    isNew = protocol == UDP and source != DNS or protocol == TCP and data[head + 13] & SYN_ACK == SYN
    if isNew: print(f"{to} {port}", flush=True)
`;

const WAY_OUT = "out";

export function canWatchNetworks(): boolean {
  try {
    execFileSync("unshare", ["--net", "--mount", "ip", "link", "set", "lo", "up"], { stdio: "pipe" });
    return true;
  } catch {
    return false;
  }
}

export interface WatchedNetwork extends AsyncDisposable {
  /** `ADDRESS PORT` of every destination so far. */
  readonly sent: ReadonlySet<string>;
}

/**
 * Gives this process's network a default route that leads nowhere, and a name server.
 *
 * @param folder - for the resolver's settings
 * @param addressesOf - resolves a name; called for each lookup
 * @param seen - `way-out`: only outbound packets, which avoids the cost of capturing loopback traffic
 */
export async function watchedNetwork(
  folder: string,
  addressesOf: (name: string) => readonly string[],
  seen: "all" | "way-out" = "all",
): Promise<WatchedNetwork> {
  const ip = (command: string) => execFileSync("ip", command.split(" "));
  for (const command of [
    "link set lo up",
    `link add ${WAY_OUT} type veth peer name nowhere`,
    // Without neighbour discovery, packets are sent immediately.
    `link set ${WAY_OUT} arp off up`,
    "link set nowhere up",
    // The resolver does no lookups on a machine that has only a loopback address.
    `addr add 192.0.2.1/32 dev ${WAY_OUT}`,
    `route add default dev ${WAY_OUT}`,
    `-6 route add default dev ${WAY_OUT}`,
  ]) {
    ip(command);
  }
  await nameServer(folder, addressesOf);
  const watcher = spawn("python3", ["-c", WATCHER, ...(seen === "all" ? [] : [WAY_OUT])], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = once(watcher, "exit");
  process.once("exit", () => watcher.kill());
  const lines = createInterface({ input: watcher.stdout });
  await once(lines, "line");
  const sent = new Set<string>();
  lines.on("line", (line) => sent.add(line));
  return {
    sent,
    [Symbol.asyncDispose]: async () => {
      watcher.kill();
      await ended;
    },
  };
}

const DNS_PORT = 53;
const HEADER_BYTES = 12;
const IPV4_RECORD = 1;

async function nameServer(folder: string, addressesOf: (name: string) => readonly string[]): Promise<void> {
  const settings = join(folder, "resolv.conf");
  writeFileSync(settings, "nameserver 127.0.0.1\n");
  execFileSync("mount", ["--bind", settings, "/etc/resolv.conf"]);
  const server = createSocket("udp4");
  server.on("message", (query, { port, address }) => server.send(answerTo(query, addressesOf), port, address));
  server.bind(DNS_PORT, "127.0.0.1");
  await once(server, "listening");
  server.unref();
}

/** RFC 1035, section 4: the question section, then a four-byte address for each answer, with a TTL of zero. */
function answerTo(query: Buffer, addressesOf: (name: string) => readonly string[]): Buffer {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
    labels.push(query.toString("latin1", at + 1, at + 1 + length));
    at += 1 + length;
  }
  const question = query.subarray(HEADER_BYTES, at + 5);
  const isIpv4 = query.readUInt16BE(at + 1) === IPV4_RECORD;
  const found = isIpv4 ? addressesOf(labels.join(".").toLowerCase()).filter((address) => isIPv4(address)) : [];
  const header = Buffer.from([...query.subarray(0, 2), 0x81, 0x80, 0, 1, 0, found.length, 0, 0, 0, 0]);
  const answers = found.map((address) =>
    Buffer.from([0xc0, HEADER_BYTES, 0, IPV4_RECORD, 0, 1, 0, 0, 0, 0, 0, 4, ...address.split(".").map(Number)]),
  );
  return Buffer.concat([header, question, ...answers]);
}
