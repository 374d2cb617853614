/**
 * The address filter for addresses learnt from other parties. They must be public unicast addresses, so that no peer
 * can make this node connect to its internal network (SSRF). Configured addresses are not filtered.
 */
import { isIP } from "node:net";
import ipaddr from "ipaddr.js";
import { PORTS } from "../../contract/config/ports.ts";

/** Ports allowed for learnt federation endpoints. */
const LEARNT_PORTS: readonly number[] = [443, PORTS.federation, PORTS.mtls];
/** The global unicast range of IPv6. The library also classifies some other ranges as unicast. */
const GLOBAL_IPV6 = ipaddr.parseCIDR("2000::/3");
/** Cloud metadata services, which may hand out credentials, at addresses inside public and private ranges. */
const METADATA: readonly string[] = [
  "168.63.129.16",
  "100.100.100.200",
  "fd00:ec2::254",
  "fd00:ec2::23",
  "fd20:ce::254",
];
/** Top-level domains that are reserved for internal networks, or commonly used in them and never delegated. */
const INTERNAL_DOMAINS: readonly string[] =
  "arpa cluster corp home internal intra intranet lan local localdomain localhost private svc".split(" ");

export type AddressRule =
  /** A user or the operator configured the endpoint. */
  | { readonly kind: "authored" }
  /** A learnt endpoint: it must be public or in an `allowed` network. `ports` overrides `LEARNT_PORTS`. */
  | {
      readonly kind: "learnt";
      readonly allowed: readonly string[];
      readonly ports?: readonly number[];
      /** Whether a proxy may resolve a name that only exists in internal networks. */
      readonly allowsInternalNames?: boolean;
    };

type Network = ReturnType<typeof ipaddr.parseCIDR>;
const parsedNetworks = new WeakMap<readonly string[], readonly Network[]>();

function networksOf(allowed: readonly string[]): readonly Network[] {
  const before = parsedNetworks.get(allowed);
  if (before !== undefined) return before;
  const networks = allowed.filter((cidr) => ipaddr.isValidCIDR(cidr)).map((cidr) => ipaddr.parseCIDR(cidr));
  parsedNetworks.set(allowed, networks);
  return networks;
}

/**
 * Why an address must not be dialled; `undefined` when it may be.
 *
 * @param address - the resolved address, or the literal of the URL
 */
export function forbidden(address: string, port: number, rule: AddressRule): string | undefined {
  // Only an IP address is accepted here. A name would be looked up again when connecting, without a check.
  if (isIP(address) === 0) return `${address} is not an IP address`;
  if (rule.kind === "authored") return undefined;
  if (address.includes("%")) return `${address} names an interface of this machine`;
  // IPv4-mapped addresses are checked as IPv4, as the system dials them. Other embeddings are not in a unicast range.
  const parsed = ipaddr.process(address);
  const isMetadata = isMetadataAddress(address);
  if (!isMetadata && networksOf(rule.allowed).some((network) => isIn(parsed, network))) return undefined;
  const range = parsed.range();
  if (range !== "unicast") return `${address} is not public (${range})`;
  if (isMetadata) return `${address} is not public (metadata)`;
  if (parsed.kind() === "ipv6" && !isIn(parsed, GLOBAL_IPV6)) return `${address} is not public (not assigned)`;
  return forbiddenPort(port, rule.ports);
}

/**
 * Why a name that cannot be resolved here must not be passed to a proxy; `undefined` when it may be.
 *
 * @param host - lower case, without a final dot
 */
export function forbiddenName(host: string, port: number, rule: AddressRule): string | undefined {
  if (rule.kind === "authored") return undefined;
  const labels = host.split(".");
  const last = labels.at(-1) ?? "";
  // A proxy could read other characters, or a final number, as part of an address.
  if (!/^[a-z0-9._-]+$/.test(host) || !/^[a-z]/.test(last)) return `${host} is not a host name`;
  const isInternal = labels.length === 1 || INTERNAL_DOMAINS.includes(last);
  if (isInternal && rule.allowsInternalNames !== true) return `${host} is not public (internal name)`;
  return forbiddenPort(port, rule.ports);
}

export function isMetadataAddress(address: string): boolean {
  return METADATA.includes(ipaddr.process(address).toString());
}

function forbiddenPort(port: number, ports: readonly number[] = LEARNT_PORTS): string | undefined {
  return ports.includes(port) ? undefined : `port ${port} is not one of ${ports.join(", ")}`;
}

function isIn(address: ReturnType<typeof ipaddr.process>, network: Network): boolean {
  const [base] = network;
  return address.kind() === base.kind() && address.match(network);
}
