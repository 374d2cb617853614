/**
 * Renders a node's configuration, trust and federation documents, validates them against the node's schemas, and
 * assigns sequence numbers.
 *
 * A sequence increases only when the content changes. What was issued is recorded here and in an annotation on the
 * object, so that neither a stale cache nor a restart issues the same document twice.
 */
import { createHash } from "node:crypto";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import {
  type AdminStatus,
  archivedSitesProblem,
  type BackupRequests,
  canonicalJson,
  collectionExclusionProblem,
  crawlPatternProblem,
  documentDigest,
  type FederationDocument,
  FederationDocumentSchema,
  NodeConfigSchema,
  publicUrlProblem,
  type TrustDocument,
  TrustDocumentSchema,
  targetCollectionProblem,
  toStoredText,
} from "@archivestream/node/contract";
import type { TSchema } from "typebox";
import { Value } from "typebox/value";
import type { NodeFederation } from "../../documents/federation-content.ts";
import type { Document, Documents } from "../../documents/issued-documents.ts";
import { membersSince } from "../../documents/issued-documents.ts";
import { wholeSeconds } from "../../model/kstatus.ts";
import type { EffectiveNode } from "./effective.ts";
import { ArchiveNodeError } from "./errors.ts";
import { assignmentOf, nodeConfig } from "./resources/node-config.ts";

interface Issued {
  readonly sequence: number;
  readonly issuedAt: string;
  readonly digest: string;
}

export interface StoredDocuments {
  /** Value of DOCUMENT_ANNOTATION on the object in the cluster. */
  readonly trust: string | undefined;
  readonly federation: string | undefined;
  /** Highest sequences seen in the status or reported by a pod. A new document gets a higher one. */
  readonly trustFloor: number;
  readonly federationFloor: number;
  /**
   * The documents that the pods use. Their volumes may have documents of an earlier ArchiveNode with this name, or from
   * before etcd was restored.
   */
  readonly held?: readonly Pick<AdminStatus, "trust" | "federation">[];
}

export interface IssueContext {
  readonly node: EffectiveNode;
  readonly stored: StoredDocuments;
  /** Creation time of the ArchiveNode. Used as the issue time of its first documents, to make them deterministic. */
  readonly createdAt: string;
  /** Trusted peers and sync policies; absent means none. */
  readonly federation?: NodeFederation;
  readonly requests?: BackupRequests | undefined;
  readonly now: Date;
}

/** Issues the documents of all nodes, each content once. */
export class DocumentIssuer {
  readonly #issued = new Map<
    string,
    { readonly trust: Issued; readonly federation: Issued; readonly documents: Documents }
  >();
  /** UID of the node that documents were issued to last, by `namespace/name`. */
  readonly #uids = new Map<string, string>();

  /**
   * @throws {ArchiveNodeError} CONFIG_INVALID: the rendered document violates the node's schema; the message names the
   *   field
   */
  issue(context: IssueContext): Documents {
    const { node, stored } = context;
    const before = this.#issued.get(node.uid);
    const parsed = {
      trust: before?.trust ?? parseIssued(stored.trust),
      federation: before?.federation ?? parseIssued(stored.federation),
    };
    const trust = sequenced(trustOf(context), parsed.trust, "trust", context);
    const federation = sequenced(federationOf(context), parsed.federation, "federation", context);
    const config = nodeConfig(node);
    const configText = `${canonicalJson(config)}\n`;
    // Documents that this process issued earlier have already been validated.
    if (trust.issued !== before?.trust) check("trust", TrustDocumentSchema, trust.content);
    if (federation.issued !== before?.federation) check("federation", FederationDocumentSchema, federation.content);
    if (configText !== before?.documents.configText) {
      check("config", NodeConfigSchema, config);
      const unusable =
        collectionExclusionProblem(config) ??
        targetCollectionProblem(config) ??
        crawlPatternProblem(config) ??
        publicUrlProblem(config) ??
        archivedSitesProblem(config);
      if (unusable !== undefined) throw new ArchiveNodeError("CONFIG_INVALID", { document: "config", ...unusable });
    }
    const isSame =
      trust.issued === before?.trust &&
      federation.issued === before.federation &&
      configText === before.documents.configText;
    if (isSame) return before.documents;
    const documents = {
      trust: {
        ...toDocument(trust),
        // A peer has two entries while a replaced pin is still valid.
        entries: new Set(entriesIn(trust.content).map(({ nodeID }) => nodeID)).size,
        members: membersSince({
          members: entriesIn(trust.content).map((entry) => [entry.nodeID, entry]),
          before: before?.documents.trust.members,
          sequence: trust.issued.sequence,
          isNew: trust.issued !== parsed.trust,
        }),
      },
      federation: {
        ...toDocument(federation),
        members: membersSince({
          members: policiesIn(federation.content),
          before: before?.documents.federation.members,
          sequence: federation.issued.sequence,
          isNew: federation.issued !== parsed.federation,
        }),
      },
      configText,
      configDigest: sha256(configText),
    };
    if (before === undefined) this.#forgetOthers(node);
    this.#issued.set(node.uid, { trust: trust.issued, federation: federation.issued, documents });
    return documents;
  }

  /** The documents that this process last issued to the node with this UID. */
  issued(uid: string): Documents | undefined {
    return this.#issued.get(uid)?.documents;
  }

  /** Drops the state of a deleted node. */
  forget(key: ObjectKey): void {
    const uid = this.#uids.get(keyText(key));
    if (uid !== undefined) this.#issued.delete(uid);
    this.#uids.delete(keyText(key));
  }

  /** A node that was deleted and created again since the last run has another UID. */
  #forgetOthers(node: EffectiveNode): void {
    this.forget(node);
    this.#uids.set(keyText(node), node.uid);
  }
}

function entriesIn({ entries, conditional = [] }: Pick<TrustDocument, "entries" | "conditional">) {
  return [...entries, ...conditional];
}

/** The document's entries for each policy. A policy can appear in several lists. */
function policiesIn({ policies, dryRuns = [], announcements = [] }: Omit<FederationDocument, keyof Issued>) {
  const entries = Object.entries({ policies, dryRuns, announcements }).flatMap(([list, all]) =>
    all.map((policy) => ({ list, policy })),
  );
  return [...Map.groupBy(entries, ({ policy }) => policy.uid ?? policy.name)];
}

function trustOf({ node, federation }: IssueContext): Omit<TrustDocument, keyof Issued> {
  const members = federation?.trust.members ?? { entries: [], revoked: [] };
  return { node: node.name, mode: node.trustMode, require: node.trustRequire, ...members };
}

function federationOf({ node, federation, requests }: IssueContext): Omit<FederationDocument, keyof Issued> {
  const content = federation?.federation ?? { peers: [], policies: [] };
  return { node: node.name, ...content, ...assignmentOf(node), ...(requests && { requests }) };
}

function sequenced<T extends object>(
  content: T,
  before: Issued | undefined,
  name: "trust" | "federation",
  context: IssueContext,
) {
  const digest = documentDigest(content);
  const held = (context.stored.held ?? []).map((status) => status[name]);
  const last = before?.sequence ?? 0;
  // A pod rejects any document whose sequence is not higher than that of its current one.
  const isOutranked = held.some((one) => one.sequence >= last && one.digest !== digest);
  const highest = Math.max(last, context.stored[`${name}Floor`], ...held.map(({ sequence }) => sequence));
  const issued = before?.digest === digest && !isOutranked ? before : nextIssue(digest, highest, context);
  return { issued, content: { ...content, ...issued } };
}

function nextIssue(digest: string, highest: number, { createdAt, now }: IssueContext): Issued {
  return { sequence: highest + 1, issuedAt: highest === 0 ? createdAt : wholeSeconds(now), digest };
}

function toDocument({ issued, content }: { issued: Issued; content: object }): Document {
  const text = `${canonicalJson(content)}\n`;
  return {
    sequence: issued.sequence,
    digest: issued.digest,
    text,
    stored: toStoredText(text),
    annotation: `${issued.sequence} ${issued.issuedAt} ${issued.digest}`,
  };
}

function parseIssued(annotation: string | undefined): Issued | undefined {
  const match = /^(\d{1,15}) (\S{20}) (sha256:[0-9a-f]{64})$/.exec(annotation ?? "");
  const [, sequence, issuedAt, digest] = match ?? [];
  if (sequence === undefined || issuedAt === undefined || digest === undefined) return undefined;
  return { sequence: Number(sequence), issuedAt, digest };
}

function check(document: string, schema: TSchema, value: unknown): void {
  const [problem] = Value.Errors(schema, value);
  if (problem === undefined) return;
  throw new ArchiveNodeError("CONFIG_INVALID", { document, path: problem.instancePath, problem: problem.message });
}

function sha256(text: string): string {
  return `sha256:${createHash("sha256").update(text).digest("hex")}`;
}
