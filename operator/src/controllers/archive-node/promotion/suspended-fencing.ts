/**
 * Switches fencing off for a suspended archive, so that its primary may write without being confirmed by the operator or a
 * replica. This is the only change that the operator delivers to the pods of such an archive.
 */
import type { ArchiveNode } from "@archivestream/crds";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import {
  compressedFile,
  DOCUMENT_FILES,
  documentDigest,
  type FederationDocument,
  FederationDocumentSchema,
  fromStoredText,
} from "@archivestream/node/contract";
import { Value } from "typebox/value";
import { childNames } from "../../../cluster/names.ts";
import { RESOURCES } from "../../../cluster/resource-types.ts";
import { sequenced, toDocument } from "../../../documents/sequences.ts";
import type { PrimaryRecord } from "../../../model/primary-record.ts";
import type { Children } from "../children/children.ts";
import type { DocumentIssuer } from "../documents.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, podResponses } from "../observed.ts";
import { federationConfigMap } from "../resources/stored-documents.ts";
import { recordPrimary } from "./promotion-effects.ts";
import { withoutFencing } from "./successor.ts";

interface Deps {
  readonly client: KubeClient;
  readonly children: Pick<Children, "apply">;
  readonly issuer: DocumentIssuer;
}

interface Archive {
  readonly object: ArchiveNode;
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly now: Date;
}

/**
 * Removes the successor (the replica that would replace the primary) in two reconciles: first from the ArchiveNode's
 * annotation, and then from the federation document, which the pods read.
 *
 * @returns the new record for the annotation if this call has stored one, otherwise `undefined`
 */
export async function switchFencingOff(
  deps: Deps,
  { object, node, observed, now }: Archive,
  signal: AbortSignal,
): Promise<PrimaryRecord | undefined> {
  const next = withoutFencing(node.primary);
  if (next !== undefined) await recordPrimary(deps.client, object, next, signal);
  if (node.primary.fencing !== undefined || node.primary.lastChoice === undefined) return next;

  const last = await lastFederation(deps, node, signal);
  if (last?.primary?.fencing === undefined || last.primary.fencing.isRevoked) return undefined;
  const { primary: assignment, ...others } = last;
  const { fencing: _off, ...primary } = assignment;
  const content = primary.term === 0 && primary.state === "Active" ? others : { ...others, primary };
  const held = podResponses(observed).map(({ report }) => report.status.federation);
  const history = { before: last, held, createdAt: last.issuedAt, now };
  const renewed = sequenced({ content, digest: documentDigest(content) }, history);
  const document = toDocument(renewed);
  await deps.children.apply(federationConfigMap(node, document), signal);
  deps.issuer.replaceFederation(node.uid, renewed.issued, document);
  return undefined;
}

type ConfigMapObject = KubeObject & { readonly data?: Readonly<Record<string, string>> };

async function lastFederation(
  { client, issuer }: Deps,
  { namespace, name, uid }: EffectiveNode,
  signal: AbortSignal,
): Promise<FederationDocument | undefined> {
  const issued = issuer.issued(uid)?.federation.text;
  if (issued !== undefined) return JSON.parse(issued) as FederationDocument; // validated when it was issued
  const key = { namespace, name: childNames(name).federation };
  const { data = {} } = (await client.get<ConfigMapObject>(RESOURCES.ConfigMap, key, signal)) ?? {};
  const stored = data[DOCUMENT_FILES.federation] ?? data[compressedFile(DOCUMENT_FILES.federation)] ?? "";
  try {
    const document: unknown = JSON.parse(fromStoredText(stored));
    return Value.Check(FederationDocumentSchema, document) ? document : undefined;
  } catch {
    return undefined; // users may edit or delete the children of a suspended archive
  }
}
