/** Resolves a destination, applies the address filter, and chooses between a direct connection and a proxy. */
import { lookup as systemLookup } from "node:dns/promises";
import { isIP } from "node:net";
import { isInKubernetes } from "../config/env.ts";
import { unlessAborted, untilAborted } from "../lifecycle/unless-aborted.ts";
import { perThread } from "../threads/this-thread.ts";
import { type AddressRule, forbidden, forbiddenName } from "./address-filter.ts";
import { PeerError } from "./errors.ts";
import { type Destination, isLocal, parseNoProxy } from "./no-proxy.ts";
import { outgoingSettings } from "./outgoing-settings.ts";
import { type ProxyAddress, parseProxyUrl } from "./proxy-address.ts";

/** Behind a proxy, queries for outside names may get no response at all. */
const OPTIONAL_LOOKUP_MS = 2_000;
/** A query without a response occupies a thread of the resolver, so it is not repeated for this long. */
const SILENT_MS = 60_000;
const MAX_SILENT_NAMES = 1_000;

export type Lookup = (host: string) => Promise<readonly { readonly address: string }[]>;

const resolveAll: Lookup = (host) => systemLookup(host, { all: true });

/** A proxy that replaces the node's for some connections. It is itself reached like any other destination. */
export interface OwnProxy {
  readonly url: string;
  /** Folder with the files `username` and `password`. */
  readonly credentials?: string | undefined;
  /** `username:password`. Used unless there is a folder. */
  readonly userInfo?: string | undefined;
  /** Which addresses the proxy itself may have. */
  readonly rule: AddressRule;
}

export interface SocketTarget {
  /** Only its host and port are connected to. `http:` selects `HTTP_PROXY`, and `https:` selects `HTTPS_PROXY`. */
  readonly url: URL;
  /** Names the destination in errors. Default: the URL's origin. */
  readonly endpoint?: string;
  readonly rule: AddressRule;
  /** What to do when the address filter refuses the destination. */
  readonly remedy?: string;
  /** `none`: always direct. Default: the node's proxy. */
  readonly proxy?: OwnProxy | "none" | undefined;
  /** Called with the allowed addresses, which are none if only the proxy can resolve the name. May throw to abort. */
  readonly onResolved?: ((addresses: readonly string[]) => void) | undefined;
  /** Replaces the system resolver. */
  readonly lookup?: Lookup | undefined;
}

export interface ChosenProxy extends ProxyAddress {
  readonly credentials: string | undefined;
  /** How the proxy itself is reached. */
  readonly target: SocketTarget;
}

export interface ConnectionPlan extends Destination {
  readonly endpoint: string;
  /** `undefined`: connect to one of the addresses. */
  readonly proxy: ChosenProxy | undefined;
}

/**
 * All addresses of the name have to be allowed. A forbidden one among others is probably an attack.
 *
 * @throws {PeerError} `ADDRESS_FORBIDDEN`; `UNREACHABLE` with the step `resolve` or `proxy`
 */
export async function planConnection(target: SocketTarget, signal: AbortSignal): Promise<ConnectionPlan> {
  const { url, rule, endpoint = url.origin, remedy = "check the address", lookup = resolveAll } = target;
  const name = url.hostname.replace(/^\[|\]$/g, "");
  const port = url.port === "" ? (url.protocol === "http:" ? 80 : 443) : Number(url.port);
  const known = { host: name.replace(/\.+$/, ""), port, addresses: isIP(name) === 0 ? [] : [name] };
  const { proxyUrl, isDirect } = proxyRuleOf(target);
  const isProxyPossible = proxyUrl !== "" && !isDirect(known);
  let { addresses } = known;
  if (addresses.length === 0) {
    addresses = await (isProxyPossible ? lookUpIfPossible(name, lookup) : lookUp(name, endpoint, lookup, signal));
  }
  const destination = { ...known, addresses };
  const reason =
    addresses.length === 0
      ? forbiddenName(known.host, port, rule)
      : addresses.map((address) => forbidden(address, port, rule)).find((one) => one !== undefined);
  if (reason !== undefined) throw new PeerError("ADDRESS_FORBIDDEN", { endpoint, reason, remedy });
  target.onResolved?.(addresses);
  const isProxied = isProxyPossible && !isDirect(destination) && !(await isClusterService(destination, lookup));
  return { ...destination, endpoint, proxy: isProxied ? chooseProxy(proxyUrl, target, endpoint) : undefined };
}

/** Whether a proxy is configured for the target. Only `planConnection` knows whether it is used. */
export function hasProxySetting(target: SocketTarget): boolean {
  return proxyRuleOf(target).proxyUrl !== "";
}

function proxyRuleOf({ url, proxy }: SocketTarget): { proxyUrl: string; isDirect: (to: Destination) => boolean } {
  if (proxy !== undefined) return { proxyUrl: proxy === "none" ? "" : proxy.url, isDirect: isLocal };
  const { httpProxy, httpsProxy, noProxy } = outgoingSettings();
  return {
    proxyUrl: url.protocol === "http:" ? httpProxy : httpsProxy,
    isDirect: (to) => isLocal(to) || parseNoProxy(noProxy)(to),
  };
}

function chooseProxy(proxyUrl: string, { proxy, lookup }: SocketTarget, endpoint: string): ChosenProxy {
  const address = parseProxyUrl(proxyUrl);
  if (address === undefined) {
    // The text is not quoted, because it may contain a password.
    const reason = "the proxy setting is not a URL such as http://HOST:PORT or https://HOST:PORT";
    throw new PeerError("UNREACHABLE", { endpoint, reason, step: "proxy" });
  }
  const target: SocketTarget = { url: new URL(address.origin), rule: { kind: "authored" }, lookup };
  if (typeof proxy !== "object") {
    const credentials = outgoingSettings().proxyCredentials || undefined;
    return { ...address, credentials, target: { ...target, proxy: "none" } };
  }
  const isNodesProxy = [outgoingSettings().httpProxy, outgoingSettings().httpsProxy].some(
    (url) => parseProxyUrl(url)?.origin === address.origin,
  );
  const { credentials, userInfo, rule } = proxy;
  const remedy = "a proxy with an internal address needs a crawl that may use the private network";
  return {
    ...address,
    credentials,
    userInfo,
    target: { ...target, rule, remedy, proxy: isNodesProxy ? "none" : undefined },
  };
}

async function lookUp(host: string, endpoint: string, lookup: Lookup, signal: AbortSignal): Promise<string[]> {
  try {
    const found = await unlessAborted(lookup(host), signal);
    if (found.length > 0) return found.map(({ address }) => address);
  } catch (cause) {
    const code = (cause as NodeJS.ErrnoException | undefined)?.code;
    const reason = `${host} cannot be looked up${typeof code === "string" ? ` (${code})` : ""}`;
    throw new PeerError("UNREACHABLE", { endpoint, reason, step: "resolve" }, { cause });
  }
  throw new PeerError("UNREACHABLE", { endpoint, reason: `${host} has no address`, step: "resolve" });
}

/** Until when each name is not looked up again. */
const silentNames = perThread(() => new Map<string, number>());

/** @returns no addresses if the name cannot be resolved here */
async function lookUpIfPossible(host: string, lookup: Lookup): Promise<string[]> {
  if ((silentNames().get(host) ?? 0) > performance.now()) return [];
  const query = lookup(host).catch(() => []);
  const found = await untilAborted(query, AbortSignal.timeout(OPTIONAL_LOOKUP_MS));
  if (found !== undefined) return found.map(({ address }) => address);
  if (silentNames().size >= MAX_SILENT_NAMES) silentNames().clear();
  silentNames().set(host, performance.now() + SILENT_MS);
  // The resolver was only slow: the next connection is checked again.
  void query.then((late) => late.length > 0 && silentNames().delete(host));
  return [];
}

/**
 * In a pod, `SERVICE.NAMESPACE` and `SERVICE.NAMESPACE.svc.CLUSTER-DOMAIN` look like outside names, but have the same
 * address as `SERVICE.NAMESPACE.svc`.
 */
async function isClusterService({ host, port, addresses }: Destination, lookup: Lookup): Promise<boolean> {
  const [address] = addresses;
  if (address === undefined || isIP(host) !== 0 || !isInKubernetes()) return false;
  if (forbidden(address, port, { kind: "learnt", allowed: [], ports: [port] }) === undefined) return false;
  const [service] = host.split(".svc.", 1);
  return (await lookUpIfPossible(`${service}.svc`, lookup)).includes(address);
}
