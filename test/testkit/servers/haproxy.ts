/** HAProxy in front of local nodes, like an Ingress: with TLS passthrough or re-encryption. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { tempDir } from "../temp-dir.ts";
import { runsWithoutError } from "../volumes/no-hard-links.ts";
import { waitUntil } from "../wait-until.ts";

const START = { deadlineMs: 30_000 };

interface ProxiedPort {
  readonly port: number;
  /** Of 127.0.0.1. */
  readonly nodePort: number;
  /** The proxy's certificate and key, PEM. Absent: TLS passthrough. */
  readonly certificate?: string;
  /** Whether the proxy connects to the node by plain HTTP. */
  readonly isPlain?: boolean;
  /** Otherwise it passes WebSockets. */
  readonly refusesTunnels?: boolean;
}

export const hasHaproxy = () => runsWithoutError(() => execFileSync("haproxy", ["-v"], { stdio: "ignore" }));

export async function haproxy(ports: readonly ProxiedPort[]): Promise<AsyncDisposable> {
  const folder = await tempDir("haproxy");
  const file = join(folder.path, "haproxy.cfg");
  const sections = await Promise.all(ports.map((port) => section(port, folder.path)));
  const defaults = "defaults\n  timeout connect 5s\n  timeout client 2m\n  timeout server 2m\n";
  await writeFile(file, ["global\n  maxconn 500\n", defaults, ...sections].join("\n"));
  const child = spawn("haproxy", ["-db", "-f", file], { stdio: ["ignore", "ignore", "pipe"] });
  let said = "";
  child.stderr.on("data", (chunk: Buffer) => {
    said += chunk.toString();
  });
  for (const { port } of ports) await waitUntil(`haproxy at ${port}: ${said}`, () => isOpen(port), START);
  return {
    [Symbol.asyncDispose]: async () => {
      const ended = once(child, "close");
      child.kill("SIGTERM");
      await ended;
      await folder.remove();
    },
  };
}

async function section(
  { port, nodePort, certificate, isPlain, refusesTunnels }: ProxiedPort,
  folder: string,
): Promise<string> {
  const lines = (...all: readonly string[]) => `${[`listen at-${port}`, ...all].join("\n  ")}\n`;
  const node = `server node 127.0.0.1:${nodePort}`;
  if (certificate === undefined) return lines("mode tcp", `bind 127.0.0.1:${port}`, node);
  const pem = join(folder, `${port}.pem`);
  await writeFile(pem, certificate);
  return lines(
    "mode http",
    "option forwardfor",
    ...(refusesTunnels === true ? ["http-request deny if { path_end /tunnel }"] : []),
    `bind 127.0.0.1:${port} ssl crt ${pem} ssl-min-ver TLSv1.3`,
    isPlain === true ? node : `${node} ssl verify none`,
  );
}

async function isOpen(port: number): Promise<boolean> {
  const socket = connect(port, "127.0.0.1");
  try {
    await once(socket, "connect");
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
