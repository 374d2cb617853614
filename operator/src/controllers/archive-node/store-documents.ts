/**
 * Stores the three documents when the plan of an archive is not applied. They hold all that restricts access, and none
 * depends on another one or on any other child.
 */
import { isRestricted } from "@archivestream/node/contract";
import { childNames } from "../../cluster/names.ts";
import type { Document, Documents } from "../../documents/issued-documents.ts";
import type { Children } from "./children/children.ts";
import type { EffectiveNode } from "./effective.ts";
import type { ObservedState } from "./observed.ts";
import { federationConfigMap, settingsSecret, trustSecret } from "./resources/stored-documents.ts";
import type { Restrictions } from "./status/sync-conditions.ts";

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** Undefined if they could not be issued. */
  readonly documents: Documents | undefined;
  readonly settings: Document | undefined;
}

/** Never rejects. @returns undefined if the archive has never had pods */
export async function storeDocuments(
  children: Pick<Children, "apply">,
  { node, observed, documents, settings }: Archive,
  signal: AbortSignal,
): Promise<Restrictions | undefined> {
  if (observed.statefulSet === undefined && observed.pods.length === 0) return undefined;
  const stored = documents ? [trustSecret(node, documents.trust), federationConfigMap(node, documents.federation)] : [];
  if (settings !== undefined) stored.push(settingsSecret(node, settings));
  // They are also pushed to the pods, whose reports decide the conditions.
  await Promise.allSettled(stored.map((child) => children.apply(child, signal)));
  const lacksRestrictions =
    settings === undefined && (node.spec.login !== undefined || node.collections.some(isRestricted));
  return lacksRestrictions ? { failure: `Secret ${childNames(node.name).settings} cannot be read` } : {};
}
