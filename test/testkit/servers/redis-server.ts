/** A real Redis on loopback: TLS only, and a user with the minimum permissions that the node needs. */
import { execFile } from "node:child_process";
import { symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { type ServerProcess, startServer, untilReady } from "../api-server/server-process.ts";
import { freePort } from "../free-port.ts";
import { tempDir } from "../temp-dir.ts";
import { testAuthority } from "./certificate-authority.ts";

/**
 * Debian's package `redis-server` adds a symlink to this program, and a system service that we do not want. Invoked by
 * the symlink's name, the program is the server.
 */
const PROGRAM = "/usr/bin/redis-check-rdb";
const run = promisify(execFile);
const READY_MS = 20_000;
/** The minimum that docs/reference/redis.md requires, and all that earlier releases required. */
const USER_RIGHTS = "resetchannels ~archivestream:* +get +set";

export interface RedisOptions {
  /** Additional permissions of the user. */
  readonly rights?: string;
  /** For servers that talk to each other. */
  readonly authority?: Awaited<ReturnType<typeof testAuthority>>;
  readonly settings?: Readonly<Record<string, string>>;
  /** Configuration file of a sentinel; absent: it is a server. */
  readonly sentinel?: string;
}

export interface RedisServer extends AsyncDisposable {
  readonly server: ServerProcess;
  readonly port: number;
  /** For `--redis` and `--redis-ca`. */
  readonly urlFile: string;
  readonly caFile: string;
  /** Runs a command as the administrator, such as `admin("CONFIG", "SET", "maxmemory", "1")`. */
  admin(...command: readonly string[]): Promise<string>;
  /** Writes the URL with another password into the file. */
  usePassword(password: string): Promise<void>;
}

export const REDIS_PASSWORD = "p@ss/word:1";

export async function startRedis(options: RedisOptions = {}): Promise<RedisServer> {
  const folder = await tempDir("redis");
  const at = (name: string) => join(folder.path, name);
  const authority = options.authority ?? (await testAuthority("redis-ca"));
  const pair = await authority.issue({ commonName: "localhost", usage: "serverAuth" });
  const port = await freePort();
  const usePassword = (password: string) =>
    writeFile(at("url"), `rediss://archive:${encodeURIComponent(password)}@localhost:${port}\n`);
  await Promise.all([
    symlink(PROGRAM, at("redis-server")),
    writeFile(at("ca.crt"), authority.ca),
    writeFile(at("tls.crt"), pair.cert),
    writeFile(at("tls.key"), pair.key),
    writeFile(
      at("users.acl"),
      `user default on >admin ~* &* +@all\nuser archive on >${REDIS_PASSWORD} ${options.sentinel === undefined ? USER_RIGHTS : ""} ${options.rights ?? ""}\n`,
    ),
    usePassword(REDIS_PASSWORD),
  ]);
  const settings = {
    port: "0",
    "tls-port": String(port),
    bind: "127.0.0.1",
    "tls-auth-clients": "no",
    dir: folder.path,
    "tls-cert-file": at("tls.crt"),
    "tls-key-file": at("tls.key"),
    "tls-ca-cert-file": at("ca.crt"),
    aclfile: at("users.acl"),
    ...(options.sentinel === undefined ? { save: "", "maxmemory-policy": "noeviction" } : {}),
    ...options.settings,
  };
  if (options.sentinel !== undefined) await writeFile(at("sentinel.conf"), options.sentinel);
  const args = [
    ...(options.sentinel === undefined ? [] : [at("sentinel.conf"), "--sentinel"]),
    ...Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]),
  ];
  const server = await startServer({ name: "redis", program: at("redis-server"), args, logPath: at("log") });
  const admin = async (...command: readonly string[]) => {
    const login = ["--tls", "--cacert", at("ca.crt"), "-h", "localhost", "-p", String(port), "--pass", "admin"];
    return (await run("redis-cli", [...login, "--no-auth-warning", ...command])).stdout.trim();
  };
  await untilReady([server], async () => (await admin("PING")) === "PONG", { deadlineMs: READY_MS });
  return {
    server,
    port,
    urlFile: at("url"),
    caFile: at("ca.crt"),
    admin,
    usePassword,
    [Symbol.asyncDispose]: async () => {
      await server.stop(0);
      await folder.remove();
    },
  };
}
