/**
 * Gateway API routes to a node. The `web` port gets HTTP: the Gateway terminates TLS, and any pod can respond. That is
 * enough for peers, which open tunnels there. For an advertised host, TLS is also passed through to the `federation` port.
 *
 * Both need a host name: a route without one matches every host of its listener, including those of other applications.
 */
import { PORTS, type PortName, pathPrefixOf } from "@archivestream/node/contract";
import { childNames } from "../../../cluster/names.ts";
import { type Child, childMetadata } from "../../../cluster/ownership.ts";
import { advertisedHost, hostOf } from "../../../cluster/peer-address.ts";
import type { EffectiveNode } from "../effective.ts";

/** Whether the spec requests routes and names a host for the HTTPRoute. */
export function isRouted(node: EffectiveNode): boolean {
  const { gateway, publicURL } = node.spec.endpoint ?? {};
  return hasTlsRoute(node) || (gateway !== undefined && hostOf(publicURL)?.name !== undefined);
}

export function hasTlsRoute({ spec }: EffectiveNode): boolean {
  return spec.endpoint?.gateway !== undefined && advertisedHost(spec)?.name !== undefined;
}

export function tlsRoute(node: EffectiveNode): Child {
  return route(node, "TLSRoute", {
    service: childNames(node.name).service,
    port: "federation",
    hosts: advertisedName(node),
  });
}

/** With a path prefix, other applications can have the rest of the host. */
export function httpRoute(node: EffectiveNode): Child {
  const { publicURL, archivedSites } = node.spec.endpoint ?? {};
  const sites = hasSitesRoute(node) ? [] : siteNames(node);
  const hosts = [...advertisedName(node), ...namesOf([publicURL, archivedSites?.archive]), ...sites];
  return route(node, "HTTPRoute", { ...webTarget(node), hosts, pathPrefix: pathPrefixOf(publicURL) });
}

/** Archived sites need all paths of their hosts, and the rules of a route apply to all of its hosts. */
export function hasSitesRoute(node: EffectiveNode): boolean {
  return siteNames(node).length > 0 && pathPrefixOf(node.spec.endpoint?.publicURL) !== "";
}

export function sitesRoute(node: EffectiveNode): Child {
  const hosts = siteNames(node);
  return route(node, "HTTPRoute", { ...webTarget(node), hosts, name: childNames(node.name).sitesRoute });
}

function siteNames({ spec: { endpoint } }: EffectiveNode): readonly string[] {
  return namesOf([endpoint?.archivedSites?.url, endpoint?.replayHost]);
}

function webTarget(node: EffectiveNode): Pick<RouteTarget, "service" | "port"> {
  return { service: childNames(node.name).readService, port: "web" };
}

function advertisedName({ spec }: EffectiveNode): readonly string[] {
  const name = advertisedHost(spec)?.name;
  return name === undefined ? [] : [name];
}

function namesOf(addresses: readonly (string | undefined)[]): readonly string[] {
  return addresses.flatMap((address) => hostOf(address)?.name ?? []);
}

interface RouteTarget {
  readonly service: string;
  readonly port: PortName;
  readonly hosts: readonly string[];
  /** Default: that of the Service. */
  readonly name?: string;
  readonly pathPrefix?: string;
}

function route(node: EffectiveNode, kind: "TLSRoute" | "HTTPRoute", target: RouteTarget): Child {
  const { service, port, hosts, name = childNames(node.name).service, pathPrefix = "" } = target;
  const matching = pathPrefix === "" ? {} : { matches: [{ path: { type: "PathPrefix", value: pathPrefix } }] };
  return {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind,
    metadata: childMetadata(node, name),
    spec: {
      parentRefs: node.spec.endpoint?.gateway?.parentRefs ?? [],
      hostnames: [...new Set(hosts)],
      rules: [{ ...matching, backendRefs: [{ name: service, port: PORTS[port] }] }],
    },
  };
}
