/**
 * The timeouts of the HTTPRoute. Without them, Envoy ends every response after 15 seconds, and so every long download.
 * But they are an optional feature of the Gateway API: some Gateways, such as those of GKE, refuse a route that has
 * them. Such a route is applied without, and an annotation records why.
 */
import { ANNOTATIONS } from "@archivestream/crds";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { Child } from "../../../cluster/ownership.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedRoute } from "../observed.ts";

/** Zero disables the timeout. The node closes idle and slow connections itself. */
const TIMEOUTS = { request: "0s" } as const;

interface RouteSpec {
  readonly rules?: readonly { readonly timeouts?: object }[];
}

interface RouteObject extends KubeObject {
  readonly spec?: RouteSpec;
  readonly status?: {
    readonly parents?: readonly {
      readonly conditions?: readonly { readonly reason?: string; readonly observedGeneration?: number }[];
    }[];
  };
}

export function observedRoute(route: RouteObject | undefined): ObservedRoute | undefined {
  if (route === undefined) return undefined;
  const { metadata, spec, status } = route;
  const isUnsupported = (status?.parents ?? [])
    .flatMap(({ conditions = [] }) => conditions)
    .some(
      ({ reason, observedGeneration }) => reason === "UnsupportedValue" && observedGeneration === metadata.generation,
    );
  return {
    timeoutsRefused: metadata.annotations?.[ANNOTATIONS.timeoutsRefused],
    hasUnsupportedTimeouts: isUnsupported && (spec?.rules ?? []).some(({ timeouts }) => timeouts !== undefined),
  };
}

const gatewaysDigest = ({ spec }: EffectiveNode): string => documentDigest(spec.endpoint?.gateway?.parentRefs ?? []);

/** @returns the value of the annotation if the present Gateways refuse timeouts; other Gateways get them again */
export function timeoutsRefusal(node: EffectiveNode, route: ObservedRoute | undefined): string | undefined {
  if (route === undefined) return undefined;
  const digest = gatewaysDigest(node);
  return route.hasUnsupportedTimeouts || route.timeoutsRefused === digest ? digest : undefined;
}

/** @param refusal - see {@link timeoutsRefusal} */
export function withTimeouts(route: Child, refusal: string | undefined): Child {
  const spec = route["spec"] as RouteSpec;
  const rules = (spec.rules ?? []).map(({ timeouts: _former, ...rule }) =>
    refusal === undefined ? { ...rule, timeouts: TIMEOUTS } : rule,
  );
  const annotations = { ...route.metadata.annotations, [ANNOTATIONS.timeoutsRefused]: refusal ?? "" };
  const metadata = refusal === undefined ? route.metadata : { ...route.metadata, annotations };
  return { ...route, metadata, spec: { ...spec, rules } };
}

export function withoutTimeouts(route: Child, node: EffectiveNode): Child {
  return withTimeouts(route, gatewaysDigest(node));
}
