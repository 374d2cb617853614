/** The ways to reach a peer, in the order in which they are tried. */

import { NO_ADDRESS } from "../../contract/identity/federation-url.ts";
import { PEER_ROUTES, type PeerRoute } from "../../contract/reports/federation-reports.ts";
import type { DialTarget, Lookup } from "../../platform/outgoing/tls-dialler.ts";
import { openTunnel } from "../../platform/outgoing/tunnel-dialler.ts";
import type { PeerEntry } from "./peer-table.ts";

export interface Route {
  readonly kind: PeerRoute;
  /** Base URL or web address. */
  readonly endpoint: string;
  /** A user or the operator configured the endpoint, so it bypasses the address filter. */
  readonly isAuthored?: boolean;
  /** For the reverse direction and relays: opens a stream to the peer. The endpoint is then not dialled. */
  readonly stream?: DialTarget["stream"];
}

export interface KnownRoutes {
  /** The configured endpoints. */
  readonly authored: readonly string[];
  /** The seeds at which the peer has proved its key. */
  readonly seeds?: readonly Route[] | undefined;
  readonly entry?: Pick<PeerEntry, "signed" | "lastWorked" | "route"> | undefined;
  /** The addresses that the owner of a campaign or the coordinator of a group has signed. The address filter applies to them. */
  readonly named?: readonly string[] | undefined;
  /** In the reverse direction, and through relays. */
  readonly indirect?: readonly Route[] | undefined;
}

/** The best first. A configured endpoint may be a web address, so it is also tried as a tunnel. */
export function routesTo({ authored, seeds = [], entry, named = [], indirect = [] }: KnownRoutes): readonly Route[] {
  const { endpoint, tunnel_endpoint: announced } = entry?.signed?.record ?? {};
  const lastWorked = entry?.lastWorked;
  const at = (kind: PeerRoute, learnt: readonly (string | undefined)[]): readonly Route[] => {
    const configured = [...authored, ...seeds.flatMap((seed) => (seed.kind === kind ? seed.endpoint : []))];
    return [...new Set([...configured, ...learnt, ...(authored.length === 0 ? named : [])])]
      .filter((url): url is string => url !== undefined && url !== NO_ADDRESS && URL.canParse(url))
      .map((url) => ({ kind, endpoint: url, isAuthored: configured.includes(url) }));
  };
  return [
    ...at("direct", [lastWorked === announced ? undefined : lastWorked, endpoint]),
    ...at("tunnel", [entry?.route === "tunnel" ? lastWorked : undefined, announced]),
    ...indirect,
  ];
}

/** Whether a route is the one that worked last, unless that was direct: those come first anyway. */
export function isRemembered({ kind, endpoint }: Route, entry: KnownRoutes["entry"]): boolean {
  return kind !== "direct" && kind === entry?.route && (kind !== "tunnel" || endpoint === entry.lastWorked);
}

/** So that callers do not wait for the routes that failed the last time. */
export function rememberedFirst(routes: readonly Route[], entry: KnownRoutes["entry"]): readonly Route[] {
  return routes.toSorted((a, b) => Number(isRemembered(b, entry)) - Number(isRemembered(a, entry)));
}

export function betterThan(current: PeerRoute, routes: readonly Route[]): readonly Route[] {
  return routes.filter(({ kind }) => PEER_ROUTES.indexOf(kind) < PEER_ROUTES.indexOf(current));
}

export interface DialRules {
  /** Networks in CIDR notation allowed for learnt endpoints. */
  readonly allowedNetworks: () => readonly string[];
  readonly lookup?: Lookup;
}

export function targetOf(
  { kind, endpoint, isAuthored, stream }: Route,
  { allowedNetworks, lookup }: DialRules,
  progress: Pick<DialTarget, "onResolved" | "onPlanned" | "onConnected"> = {},
): DialTarget {
  const target: DialTarget = {
    endpoint,
    rule: isAuthored === true ? { kind: "authored" } : { kind: "learnt", allowed: allowedNetworks() },
    ...(lookup === undefined ? {} : { lookup }),
    ...progress,
  };
  return { ...target, stream: kind === "tunnel" ? (deadline) => openTunnel(target, deadline) : stream };
}
