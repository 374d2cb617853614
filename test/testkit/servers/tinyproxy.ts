/** tinyproxy as the outgoing proxy of an institution. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { freePort } from "../free-port.ts";
import { tempDir } from "../temp-dir.ts";
import { runsWithoutError } from "../volumes/no-hard-links.ts";
import { waitUntil } from "../wait-until.ts";

export interface TinyproxyOptions {
  /** Default: 127.0.0.1. */
  readonly host?: string;
  /** Default: a free one. */
  readonly port?: number;
  /** tinyproxy accepts only letters, digits, `-`, `.` and `_` in them. */
  readonly credentials?: { readonly username: string; readonly password: string };
  /**
   * Names with their addresses. The proxy resolves these and no others. Nodes reach loopback addresses directly, so a
   * server on this machine needs such a name to be reached through the proxy. Needs root.
   */
  readonly names?: Readonly<Record<string, string>>;
  /** Further lines of the configuration, such as `ConnectPort 443` or `Timeout 5`. */
  readonly directives?: readonly string[];
  /** Precedes the command, such as `nsenter` with its options. It must `exec` the command. */
  readonly launcher?: readonly string[];
}

export interface Tinyproxy extends AsyncDisposable {
  /** Without credentials. */
  readonly url: string;
  readonly port: number;
  /** `HTTP_PROXY` and `HTTPS_PROXY` with the credentials, and an empty `NO_PROXY`, in both spellings. */
  readonly env: Readonly<Record<string, string>>;
  /** The requests so far, such as `CONNECT site.test:443` and `GET http://site.test/`. */
  readonly requests: () => Promise<string[]>;
}

const MOUNT_NAMES = 'mount --bind "$0/hosts" /etc/hosts && mount --bind "$0/nsswitch" /etc/nsswitch.conf && exec "$@"';

export const hasTinyproxy = (): boolean =>
  runsWithoutError(() => execFileSync("unshare", ["--mount", "tinyproxy", "-v"], { stdio: "ignore" }));

export async function tinyproxy(options: TinyproxyOptions = {}): Promise<Tinyproxy> {
  const { host = "127.0.0.1", port = await freePort(), credentials, names, directives = [], launcher = [] } = options;
  const folder = await tempDir("tinyproxy");
  const at = (name: string) => join(folder.path, name);
  const settings = [`Listen ${host}`, `Port ${port}`, `LogFile "${at("log")}"`, "LogLevel Info", "MaxClients 500"];
  if (credentials !== undefined) settings.push(`BasicAuth ${credentials.username} ${credentials.password}`);
  await writeFile(at("tinyproxy.conf"), `${[...settings, ...directives].join("\n")}\n`);
  const hosts = Object.entries(names ?? {}).map(([name, address]) => `${address} ${name}\n`);
  await writeFile(at("hosts"), hosts.join(""));
  await writeFile(at("nsswitch"), "hosts: files\n");
  const ownNames = names === undefined ? [] : ["unshare", "--mount", "sh", "-c", MOUNT_NAMES, folder.path];
  const [program, ...args] = [...launcher, ...ownNames, "tinyproxy", "-d", "-c", at("tinyproxy.conf")] as const;
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(child, "close").catch(() => undefined);
  let output = "";
  child.stderr.on("data", (chunk: Buffer) => {
    output += chunk.toString();
  });
  const stop = async (): Promise<void> => {
    // After SIGTERM it would wait for its open connections.
    child.kill("SIGKILL");
    await ended;
    await folder.remove();
  };
  const log = () => readFile(at("log"), "utf8");
  const isListening = async () => (await log()).includes("Accepting connections");
  await waitUntil("tinyproxy", isListening, { deadlineMs: 30_000 }).catch(async (cause: unknown) => {
    await stop();
    throw new Error(`tinyproxy did not start: ${output}`, { cause });
  });
  const userInfo = credentials === undefined ? "" : `${credentials.username}:${credentials.password}@`;
  const full = `http://${userInfo}${host}:${port}`;
  return {
    url: `http://${host}:${port}`,
    port,
    env: { HTTP_PROXY: full, http_proxy: full, HTTPS_PROXY: full, https_proxy: full, NO_PROXY: "", no_proxy: "" },
    requests: async () =>
      [...(await log()).matchAll(/Request \(file descriptor \d+\): (\S+ \S+)/g)].map(([, line = ""]) => line),
    [Symbol.asyncDispose]: stop,
  };
}
