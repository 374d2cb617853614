/**
 * A link with latency and packet loss, for a process started by `unshare --net`. It runs in user space because many
 * kernels lack `tc netem`. Needs root, `/dev/net/tun` and Python, because Node cannot open such devices.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

/** Connections to this address cross the link and reach the servers of the caller's own network namespace. */
export const FAR_ADDRESS = "198.18.0.2";
const OWN_ADDRESS = "198.18.0.1/24";
const DEVICE = "lossy";

/**
 * Reads packets for the far address and returns them after a delay, with source and destination swapped. Checksums stay
 * valid because they are sums. Of every ten packets it drops the same number, at random positions, so that a short
 * transfer has the full loss too. Without loss, the kernel passes runs of segments as one packet, behind a header of ten
 * bytes. That is fast enough for benches, and TCP still counts segments of the usual size. Prints the numbers of total and lost packets every second.
 */
const LINK = `
import fcntl, heapq, os, random, select, struct, sys, time
delay, loss = float(sys.argv[1]) / 1000, float(sys.argv[2])
TUNSETIFF, TUN_WITHOUT_HEADERS = 0x400454CA, 0x1001
TUNSETOFFLOAD, WITH_OFFLOAD_HEADER, CHECKSUMS_AND_SEGMENTS = 0x400454D0, 0x4000, 0x03
start = 0 if loss else 10
link = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
fcntl.ioctl(link, TUNSETIFF, struct.pack("16sH", b"${DEVICE}", TUN_WITHOUT_HEADERS | (WITH_OFFLOAD_HEADER if start else 0)))
if start: fcntl.ioctl(link, TUNSETOFFLOAD, CHECKSUMS_AND_SEGMENTS)
print("ready", flush=True)
flying, read, lost, told, drops = [], 0, 0, 0, []
random.seed(1)
while True:
    now = time.monotonic()
    if now > told + 1: told = now; print(read, lost, flush=True)
    while flying and flying[0][0] <= now: os.write(link, heapq.heappop(flying)[2])
    wait = max(0, flying[0][0] - now) if flying else 1
    if not select.select([link], [], [], min(wait, 1))[0]: continue
    packet = os.read(link, start + 65536)
    if packet[start] >> 4 != 4: continue
    read += 1
    if not drops: drops = random.sample([at < round(10 * loss) for at in range(10)], 10)
    if drops.pop(): lost += 1; continue
    swapped = packet[:start + 12] + packet[start + 16:start + 20] + packet[start + 12:start + 16] + packet[start + 20:]
    heapq.heappush(flying, (time.monotonic() + delay, read, swapped))
`;

/** Whether such a link can be created on this machine. */
export function canLosePackets(): boolean {
  try {
    const tun = `ip tuntap add ${DEVICE} mode tun`;
    execFileSync("unshare", ["--net", "sh", "-c", `${tun} && python3 -c 'import fcntl'`], { stdio: "pipe" });
    return true;
  } catch {
    return false;
  }
}

export interface LossyLink {
  /** Packets of both directions so far, and how many of them were lost. */
  readonly packets: () => { readonly sent: number; readonly lost: number };
}

/**
 * @param delayMs - one-way delay; a round trip takes twice as long
 * @param loss - fraction of packets dropped, in tenths
 */
export async function lossyLink({ delayMs, loss }: { readonly delayMs: number; readonly loss: number }) {
  const link = spawn("python3", ["-c", LINK, String(delayMs), String(loss)], { stdio: ["ignore", "pipe", "inherit"] });
  link.unref();
  process.once("exit", () => link.kill());
  const lines = createInterface({ input: link.stdout });
  await once(lines, "line");
  let packets = { sent: 0, lost: 0 };
  lines.on("line", (line) => {
    const [sent = 0, lost = 0] = line.split(" ").map(Number);
    packets = { sent, lost };
  });
  // The long queue keeps the device from dropping packets while the link's process waits for the processor.
  const up = `link set ${DEVICE} txqueuelen 10000 up`;
  for (const command of ["link set lo up", `addr add ${OWN_ADDRESS} dev ${DEVICE}`, up]) {
    execFileSync("ip", command.split(" "));
  }
  return { packets: () => packets } satisfies LossyLink;
}
