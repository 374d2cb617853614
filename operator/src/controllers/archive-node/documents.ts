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
  documentDigest,
  type FederationDocument,
  FederationDocumentSchema,
  type NodeConfig,
  NodeConfigSchema,
  publicUrlProblem,
  replayHostProblem,
  type TrustDocument,
  TrustDocumentSchema,
  withoutEntries,
} from "@archivestream/node/contract";
import { podName } from "../../cluster/names.ts";
import type { NodeFederation } from "../../documents/federation-content.ts";
import type { Document, DocumentProblem, Documents } from "../../documents/issued-documents.ts";
import { membersSince } from "../../documents/issued-documents.ts";
import { type Issued, parseIssued, sequenced, toDocument } from "../../documents/sequences.ts";
import type { EffectiveNode } from "./effective.ts";
import { readersName } from "./readers/reader-names.ts";
import { assignmentOf, nodeConfig } from "./resources/node-config.ts";
import { type DocumentRules, schemaProblem, validMembers } from "./valid-members.ts";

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
  /** See `FederationDocument`. */
  readonly spareVolumes?: readonly string[];
  readonly hadFiles?: boolean | undefined;
  readonly now: Date;
}

const TRUST_RULES: DocumentRules<Omit<TrustDocument, keyof Issued>> = {
  document: "trust",
  schema: TrustDocumentSchema,
  strictest: { mode: "Private", require: "KeyAndCA" },
};
const FEDERATION_RULES: DocumentRules<Omit<FederationDocument, keyof Issued>> = {
  document: "federation",
  schema: FederationDocumentSchema,
};

/** Issues the documents of all nodes, each content once. */
export class DocumentIssuer {
  readonly #issued = new Map<
    string,
    { readonly trust: Issued; readonly federation: Issued; readonly documents: Documents }
  >();
  /** UID of the node that documents were issued to last, by `namespace/name`. */
  readonly #uids = new Map<string, string>();

  /**
   * Each of the three is validated by itself, so that a mistake elsewhere never holds back a block. See
   * `Documents.problem`.
   */
  issue(context: IssueContext): Documents {
    const { node, stored } = context;
    const before = this.#issued.get(node.uid);
    const parsed = {
      trust: before?.trust ?? parseIssued(stored.trust),
      federation: before?.federation ?? parseIssued(stored.federation),
    };
    const validTrust = validated(trustOf(context), TRUST_RULES, before?.trust);
    const validFederation = validated(federationOf(context), FEDERATION_RULES, before?.federation);
    const trust = sequencedAs("trust", validTrust, parsed.trust, context);
    const federation = sequencedAs("federation", validFederation, parsed.federation, context);
    const config = nodeConfig(node);
    const { configText, configDigest } = configFile(config);
    const isKnownValid = configText === before?.documents.configText && before.documents.problem === undefined;
    const problem = validTrust.problem ?? validFederation.problem ?? (isKnownValid ? undefined : configProblem(config));
    const isSame =
      trust.issued === before?.trust &&
      federation.issued === before.federation &&
      configText === before.documents.configText &&
      problem === before.documents.problem;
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
        revoked: new Map(
          trust.content.revoked.map((id) => [id, before?.documents.trust.revoked.get(id) ?? trust.issued.sequence]),
        ),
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
      configDigest,
      problem,
    };
    if (before === undefined) this.#forgetOthers(node);
    this.#issued.set(node.uid, { trust: trust.issued, federation: federation.issued, documents });
    return documents;
  }

  /** The documents that this process last issued to the node with this UID. */
  issued(uid: string): Documents | undefined {
    return this.#issued.get(uid)?.documents;
  }

  /** Notes a federation document that differs from the last one only in its assignment of the primary. */
  replaceFederation(uid: string, federation: Issued, document: Document): void {
    const before = this.#issued.get(uid);
    if (before === undefined) return;
    const documents = { ...before.documents, federation: { ...before.documents.federation, ...document } };
    this.#issued.set(uid, { ...before, federation, documents });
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

/** The digests that pods would report if they got what the spec asks for. Nothing is issued. */
export function wantedDigests(context: IssueContext): Readonly<Record<"trust" | "federation" | "config", string>> {
  return {
    trust: documentDigest(trustOf(context)),
    federation: documentDigest(federationOf(context)),
    config: configFile(nodeConfig(context.node)).configDigest,
  };
}

function configFile(config: NodeConfig): Pick<Documents, "configText" | "configDigest"> {
  return { configText: `${canonicalJson(config)}\n`, configDigest: sha256(withoutEntries(config)) };
}

/** @param issued - what this process issued last, which it has already validated */
function validated<T extends object>(wanted: T, rules: DocumentRules<T>, issued: Issued | undefined) {
  const digest = documentDigest(wanted);
  if (digest === issued?.digest) return { content: wanted, digest, problem: undefined };
  const { content, problem } = validMembers(wanted, rules);
  return { content, digest: problem === undefined ? digest : documentDigest(content), problem };
}

function entriesIn({ entries, conditional = [] }: Pick<TrustDocument, "entries" | "conditional">) {
  return [...entries, ...conditional];
}

/** The document's entries for each policy. A policy can appear in several lists. */
function policiesIn(content: Omit<FederationDocument, keyof Issued>): (readonly [uid: string, content: object])[] {
  const { policies, dryRuns = [], announcements = [], mirrors = [] } = content;
  const entries = Object.entries({ policies, dryRuns, announcements }).flatMap(([list, all]) =>
    all.map((policy) => ({ list, policy })),
  );
  return [
    ...Map.groupBy(entries, ({ policy }) => policy.uid ?? policy.name),
    ...mirrors.map((one) => [one.uid, one] as const),
  ];
}

function trustOf({ node, federation }: IssueContext): Omit<TrustDocument, keyof Issued> {
  const members = federation?.trust.members ?? { entries: [], revoked: [] };
  return { node: node.name, mode: node.trustMode, require: node.trustRequire, ...members };
}

function federationOf(context: IssueContext): Omit<FederationDocument, keyof Issued> {
  const { node, federation, requests, spareVolumes = [] } = context;
  const spare = spareVolumes.length > 0 && { spareVolumes: spareVolumes.toSorted() };
  const content = federation?.federation ?? { peers: [], policies: [] };
  return {
    node: node.name,
    ...content,
    ...assignmentOf(node),
    members: podsOf(node),
    ...spare,
    ...(context.hadFiles === true && { hadFiles: true }),
    ...(requests && { requests }),
  };
}

function podsOf({ name, replicas, readers }: EffectiveNode): string[] {
  const named = (set: string, length: number) => Array.from({ length }, (_none, ordinal) => podName(set, ordinal));
  return [...named(name, replicas), ...named(readersName(name), readers)];
}

function sequencedAs<T extends object>(
  name: "trust" | "federation",
  valid: { readonly content: T; readonly digest: string },
  before: Issued | undefined,
  { stored, createdAt, now }: IssueContext,
) {
  const held = (stored.held ?? []).map((status) => status[name]);
  return sequenced(valid, { before, held, floor: stored[`${name}Floor`], createdAt, now });
}

function configProblem(config: NodeConfig): DocumentProblem | undefined {
  const found =
    schemaProblem("config", NodeConfigSchema, config) ??
    publicUrlProblem(config) ??
    archivedSitesProblem(config) ??
    replayHostProblem(config);
  return found && { document: "config", ...found };
}

function sha256(text: string): string {
  return `sha256:${createHash("sha256").update(text).digest("hex")}`;
}
