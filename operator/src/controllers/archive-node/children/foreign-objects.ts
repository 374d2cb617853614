/**
 * Detects the deletion of a foreign object that has the name of one of our children. Nothing is watched unless a node
 * is blocked by such an object.
 */
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { Background } from "@archivestream/kube-runtime/runtime/manager.ts";
import type { BoundSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import type { KnownKind } from "../../../cluster/resource-types.ts";
import { watchNamed } from "../../../wiring/named-objects.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";
import { ArchiveNodeError } from "../errors.ts";
import type { Blocked } from "../status/blocked.ts";

/** The child kinds that every cluster supports. */
const KINDS = [
  "ConfigMap",
  "Secret",
  "Service",
  "ServiceAccount",
  "StatefulSet",
  "NetworkPolicy",
  "PodDisruptionBudget",
] as const satisfies readonly KnownKind[];

export interface ForeignObjects {
  /** Sets the blocking object, if any, whose changes trigger a reconcile of the node. */
  follow(node: ObjectKey, blocked: Blocked | undefined): void;
  readonly sources: readonly BoundSource[];
  readonly backgrounds: readonly Background[];
}

export function watchForeignObjects(context: ControllerContext): ForeignObjects {
  const named = KINDS.map((kind) => ({ kind, ...watchNamed(context, `foreign-object-watch-${kind}`, kind) }));
  return {
    follow: (node, blocked) => {
      const foreign = foreignObjectIn(blocked);
      for (const { kind, watch } of named) watch.want(node, ...(foreign?.kind === kind ? [foreign.name] : []));
    },
    sources: named.map(({ source }) => source),
    backgrounds: named.map(({ background }) => background),
  };
}

function foreignObjectIn(blocked: Blocked | undefined): { readonly kind: string; readonly name: string } | undefined {
  const { cause } = blocked ?? {};
  return cause instanceof ArchiveNodeError && cause.code === "CHILD_NOT_OWNED" ? cause.details : undefined;
}
