/**
 * Gateway API routes to a node, for its advertised host. TLS on the `federation` port is passed through, because the
 * node itself proves its identity. The `web` port gets HTTP: the Gateway terminates TLS, and any pod can respond.
 *
 * Both need a host name: a route without one matches every host of its listener, including those of other applications.
 */
import { PORTS, type PortName } from "@archivestream/node/contract";
import { childNames } from "../../../cluster/names.ts";
import { type Child, childMetadata } from "../../../cluster/ownership.ts";
import { advertisedHost, hostOf } from "../../../cluster/peer-address.ts";
import type { EffectiveNode } from "../effective.ts";

/** Whether the spec requests routes and names a host for them. */
export function isRouted({ spec }: EffectiveNode): boolean {
  return spec.endpoint?.gateway !== undefined && advertisedHost(spec)?.name !== undefined;
}

export function tlsRoute(node: EffectiveNode): Child {
  return route(node, "TLSRoute", { service: childNames(node.name).service, port: "federation", hosts: [] });
}

export function httpRoute(node: EffectiveNode): Child {
  const { url, archive } = node.spec.endpoint?.archivedSites ?? {};
  const addresses = [node.spec.endpoint?.publicURL, archive, url];
  const hosts = addresses.flatMap((address) => hostOf(address)?.name ?? []);
  return route(node, "HTTPRoute", { service: childNames(node.name).readService, port: "web", hosts });
}

interface RouteTarget {
  readonly service: string;
  readonly port: PortName;
  /** In addition to the advertised host. */
  readonly hosts: readonly string[];
}

function route(node: EffectiveNode, kind: "TLSRoute" | "HTTPRoute", { service, port, hosts }: RouteTarget): Child {
  const host = advertisedHost(node.spec)?.name;
  return {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind,
    metadata: childMetadata(node, childNames(node.name).service),
    spec: {
      parentRefs: node.spec.endpoint?.gateway?.parentRefs ?? [],
      hostnames: [...new Set(host === undefined ? hosts : [host, ...hosts])],
      rules: [{ backendRefs: [{ name: service, port: PORTS[port] }] }],
    },
  };
}
