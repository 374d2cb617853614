/** Reads the URL of a Redis server, of its sentinels or of a cluster, as written in a Secret or a file. */

export interface RedisAddress {
  readonly host: string;
  readonly port: number;
}

export interface RedisLogin {
  readonly username: string;
  readonly password: string;
}

export type RedisTarget = {
  /** Of the server, the sentinels, or some nodes of the cluster. */
  readonly addresses: readonly [RedisAddress, ...RedisAddress[]];
  readonly login: RedisLogin;
  readonly db: number;
} & (
  | { readonly mode: "server" | "cluster" }
  | { readonly mode: "sentinel"; readonly master: string; readonly sentinelLogin: RedisLogin }
);

const DEFAULT_PORTS = { server: 6379, cluster: 6379, sentinel: 26_379 } as const;
/** `URL` cannot parse a list of hosts. */
const PARTS = /^rediss(?:\+(sentinel|cluster))?:\/\/([^/?#]*@)?([^/?#@]*)(.*)$/is;

/**
 * Without TLS anyone on the network path could read what the node stores there, so `redis://` is not accepted.
 *
 * - `rediss://USER:PASSWORD@HOST:PORT/DB`
 * - `rediss+sentinel://USER:PASSWORD@HOST:PORT,HOST:PORT/MASTER/DB?sentinelUsername=USER&sentinelPassword=PASSWORD`
 * - `rediss+cluster://USER:PASSWORD@HOST:PORT,HOST:PORT`
 *
 * @returns `undefined` for anything else
 */
export function redisTarget(url: string): RedisTarget | undefined {
  const [, kind = "server", userInfo = "", hosts = "", rest = ""] = PARTS.exec(url.trim()) ?? [];
  const mode = kind.toLowerCase() as RedisTarget["mode"];
  const listed = hosts.split(",");
  const [first, ...others] = listed.flatMap((host) => addressOf(host, DEFAULT_PORTS[mode]) ?? []);
  if (first === undefined || others.length !== listed.length - 1) return undefined;
  try {
    return targetOf(mode, [first, ...others], new URL(`rediss://${userInfo}host${rest}`));
  } catch {
    return undefined;
  }
}

/** @throws {URIError} */
function targetOf(mode: RedisTarget["mode"], addresses: RedisTarget["addresses"], url: URL): RedisTarget | undefined {
  const path = url.pathname.split("/").slice(1).map(decodeURIComponent);
  const master = mode === "sentinel" ? (path.shift() ?? "") : "";
  const db = Number(path.join("/"));
  if (!Number.isInteger(db)) return undefined;
  const login = { username: decodeURIComponent(url.username), password: decodeURIComponent(url.password) };
  const common = { addresses, login, db };
  if (mode === "server") return addresses.length === 1 ? { ...common, mode } : undefined;
  if (mode === "cluster") return db === 0 ? { ...common, mode } : undefined;
  const sentinelLogin = {
    username: url.searchParams.get("sentinelUsername") ?? "",
    password: url.searchParams.get("sentinelPassword") ?? "",
  };
  return master === "" ? undefined : { ...common, mode, master, sentinelLogin };
}

/** The first address in a URL that {@link redisTarget} accepts. */
export function redisAddress(url: string): RedisAddress | undefined {
  return redisTarget(url)?.addresses[0];
}

function addressOf(host: string, defaultPort: number): RedisAddress | undefined {
  const parsed = URL.parse(`rediss://${host}`);
  if (parsed === null || parsed.hostname === "") return undefined;
  return {
    host: parsed.hostname.replace(/^\[|\]$/g, ""),
    port: parsed.port === "" ? defaultPort : Number(parsed.port),
  };
}
