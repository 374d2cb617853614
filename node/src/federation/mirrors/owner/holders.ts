/** Lists the holders of this archive's collections with what they have confirmed, and admits new ones. */

import type { ArchiveServices } from "../../../archive/archive.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { type CollectionRules, hidesCaptures } from "../../../contract/collections/collection-rules.ts";
import { isAmong } from "../../../contract/identity/present-id.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type {
  AdmissionProblem,
  CollectionHolder,
  CollectionHolders,
  CustodyNeed,
} from "../../../model/collections/collection-holders.ts";
import { type CollectionRecord, knownHolders, rulesVersionOf } from "../../../protocol/collection-record.ts";
import { filesOf } from "../follow/stored-files.ts";
import { ownRef, type RecordStore } from "../records/record-store.ts";
import type { Confirmation, Confirmations } from "./confirmations.ts";
import type { PublishOptions } from "./publisher.ts";
import { type OwnerPeers, type RecordContent, recordContent } from "./record-content.ts";

export interface HoldersParts {
  readonly services: Pick<ArchiveServices, "blobs" | "withdrawnPages" | "collectionList">;
  readonly store: Pick<RecordStore, "own" | "feed">;
  readonly confirmations: Pick<Confirmations, "of">;
  /** Brings the record up to date. @returns `false` while nothing may be signed */
  readonly refresh: (collection: string, options?: PublishOptions) => Promise<boolean>;
  readonly ofOwner: OwnerPeers;
  readonly isTrusted: (nodeId: string) => boolean;
  /** Whether the peer announces the feature `mirror-rules`. */
  readonly canEnforce: (nodeId: string) => boolean;
  /** Whether the peer announces the feature `attached-records`. */
  readonly hidesAttachments: (nodeId: string) => boolean;
  readonly isPlain: (nodeId: string) => boolean;
  readonly nameOf: (nodeId: string) => string;
  /** Whether the collection's holders may no longer follow this archive, after a removal from its group or an adoption. */
  readonly isCutOff: (collection: string) => boolean;
  readonly changes: Pick<AuditLogService, "record">;
}

/** Each check can read all index rows of a file. */
const MAX_CHECKED_FILES = 2_000;
const MAX_EXAMPLES = 20;

export class Holders {
  readonly #parts: HoldersParts;
  /** The first version of the rules that a report was seen to lack, so that further takedowns do not restart its time. */
  readonly #behindSince = new WeakMap<Confirmation, number>();

  constructor(parts: HoldersParts) {
    this.#parts = parts;
  }

  isCutOff(collection: string): boolean {
    return this.#parts.isCutOff(collection);
  }

  isPlain(nodeId: string): boolean {
    return this.#parts.isPlain(nodeId);
  }

  /** Whether the holder finds the attached records of a page by itself. An index does not say to which page they belong. */
  findsAttachments({ nodeId, role }: Pick<CollectionHolder, "nodeId" | "role">): boolean {
    return role !== "index-only" && this.#parts.hidesAttachments(nodeId);
  }

  async report(collection: CollectionConfig, signal: AbortSignal): Promise<CollectionHolders> {
    return {
      ...(await this.list(collection.name)),
      needCustodian: await this.custodyNeed(collection.name, collection, signal),
    };
  }

  async list(collection: string): Promise<Omit<CollectionHolders, "needCustodian">> {
    const { store, refresh } = this.#parts;
    // Nobody has confirmed rules that could not be signed.
    const isSigned = store.own(collection) !== undefined && (await refresh(collection).catch(() => false));
    return this.#listed(collection, isSigned);
  }

  /** The holders in the record that was signed last. Unlike `list`, it writes nothing. */
  known(collection: string): readonly CollectionHolder[] {
    return this.#listed(collection, false).holders;
  }

  /**
   * The archives that have not confirmed the latest rules and takedowns, the longest overdue first.
   * Substitutes and closed mirrors show nothing, and plain peers are closed.
   */
  behind(collection: string): readonly { readonly nodeId: string; readonly sinceMs: number }[] {
    const { store, confirmations, ofOwner } = this.#parts;
    const record = store.own(collection);
    if (record === undefined) return [];
    const version = rulesVersionOf(record);
    const behind = [...confirmations.of(collection)].flatMap(([nodeId, report]) => {
      if (report.isClosed || report.follows === undefined || report.rulesVersion === version) return [];
      if (isAmong(record.placement?.substitutes ?? [], ofOwner.current)(nodeId)) return [];
      // Versions are the times of signing. A new or restored holder owes nothing from before its report.
      const dueMs = report.rulesVersion === undefined ? Date.now() : version;
      const sinceMs = Math.min(dueMs, this.#behindSince.get(report) ?? dueMs);
      this.#behindSince.set(report, sinceMs);
      return { nodeId, sinceMs };
    });
    return behind.sort((one, other) => one.sinceMs - other.sinceMs);
  }

  /** Whether a holder of files reports that no withdrawn file waits for its consent, as of the rules that it has confirmed. */
  keepsNoWithdrawn(collection: string, nodeId: string): boolean {
    const report = this.#parts.confirmations.of(collection).get(nodeId);
    if (report?.follows !== "files" || report.isCounted !== true) return false;
    return ![...report.pending, ...report.declined].includes("deletions");
  }

  /** The known holders that have stopped copying for lack of room. It is cheap while there are none. */
  full(collection: string): readonly CollectionHolder[] {
    const isReported = [...this.#parts.confirmations.of(collection).values()].some(({ shortage }) => shortage);
    return isReported ? this.known(collection).filter(({ shortage }) => shortage) : [];
  }

  /** The plain peers that the record admits. Their mirrors are closed. It is cheap while there are none. */
  plain(collection: string): readonly CollectionHolder[] {
    const { store, isPlain } = this.#parts;
    const record = store.own(collection);
    if (record === undefined || !admittedIn(record).some(isPlain)) return [];
    return this.known(collection).filter(
      ({ nodeId, role }) => isPlain(nodeId) && role !== "removed" && role !== "not-admitted",
    );
  }

  /** Whether the record that was signed last withdraws files or pages. A holder that loses access must then close. */
  async hasWithdrawals(collection: string, signal: AbortSignal): Promise<boolean> {
    return (await this.#parts.store.feed(ownRef(collection), signal)).hasWithdrawals();
  }

  /** Those of the known holders that the record would admit if the collection had these settings. */
  admittedUnder(entry: CollectionConfig): readonly string[] {
    const record = this.#parts.store.own(entry.name);
    return record === undefined ? [] : admittedIn({ ...record, enforcers: [], ...this.#contentUnder(entry, record) });
  }

  #contentUnder(entry: CollectionConfig, record: CollectionRecord): RecordContent {
    const { description, mirrors, enforcers = [] } = record;
    const state = { entry, description, image: undefined, policies: [], mirrors, enforcers };
    return recordContent(state, this.#parts.ofOwner);
  }

  #listed(collection: string, isSigned: boolean): Omit<CollectionHolders, "needCustodian"> {
    const { store, confirmations, nameOf, services, ofOwner } = this.#parts;
    const record = store.own(collection);
    if (record === undefined) return { holders: [] };
    const rulesVersion = rulesVersionOf(record);
    const reports = confirmations.of(collection);
    // A record that could not be replaced still admits the peers that were removed since.
    const entry = isSigned ? undefined : services.collectionList.allAsWritten().find(({ name }) => name === collection);
    const admitting = entry === undefined ? [record] : [record, this.#contentUnder(entry, record)];
    const lists = admitting.map(({ custodians, enforcers = [] }) =>
      isAmong([...custodians, ...enforcers], ofOwner.current),
    );
    const holders = [...new Set([...admittedIn(record), ...reports.keys()])].map((nodeId): CollectionHolder => {
      const report = reports.get(nodeId);
      const role = roleOf(nodeId, record, report);
      const isConfirmed = isSigned && role !== "not-admitted" && report?.rulesVersion === rulesVersion;
      const ofOpenCopy = isConfirmed ? "confirmed" : "not-confirmed";
      return {
        nodeId,
        name: nameOf(nodeId),
        role,
        state: report?.isClosed === true ? "closed" : ofOpenCopy,
        ...(report?.rulesVersion !== undefined && { confirmedVersion: report.rulesVersion }),
        enforcesRules: lists.every((has) => has(nodeId)),
        pending: report?.pending ?? [],
        declined: report?.declined ?? [],
        ...(role !== "not-admitted" && report?.shortage && { shortage: report.shortage }),
      };
    });
    return { rulesVersion, holders };
  }

  /** Lets a peer hold a restricted collection, without the files that have hidden captures. @throws {StorageError} */
  async admit({ name }: CollectionConfig, nodeId: string, author: string): Promise<AdmissionProblem | undefined> {
    const { isTrusted, canEnforce, refresh, store, changes, nameOf } = this.#parts;
    if (!isTrusted(nodeId)) return "untrusted";
    if (!canEnforce(nodeId) || this.isPlain(nodeId)) return "unsupported";
    if (!(await refresh(name, { admitted: nodeId }))) return "restoring";
    if (store.own(name)?.enforcers?.includes(nodeId) !== true) return "not-listed";
    const subject = `${name}: ${nameOf(nodeId)} (${nodeId}) admitted as a holder`;
    await changes.record(author, { action: "change-collection", collection: name, subject });
    return undefined;
  }

  /** The files that only custodians could copy under these rules. */
  async custodyNeed(collection: string, rules: CollectionRules, signal: AbortSignal): Promise<CustodyNeed> {
    const { services } = this.#parts;
    const need: CustodyNeed = { files: 0, isCut: false, examples: [] };
    const isPrivate = rules.access === "Private";
    if (!isPrivate && !hidesCaptures(rules) && services.withdrawnPages.of(collection).length === 0) return need;
    let checked = 0;
    for await (const page of filesOf(services, collection, signal)) {
      if (checked >= MAX_CHECKED_FILES) return { ...need, isCut: true };
      checked += page.length;
      const hashes = page.map(({ hash }) => hash);
      const hidden = isPrivate
        ? new Set(hashes)
        : await services.withdrawnPages.withHiddenCaptures(collection, hashes, signal, rules);
      need.files += hidden.size;
      const shown = page.filter(({ hash }) => hidden.has(hash)).slice(0, MAX_EXAMPLES - need.examples.length);
      need.examples.push(...shown.map(({ hash, filename }) => ({ hash, ...(filename && { filename }) })));
    }
    return need;
  }
}

/** With the members of its group that keep it without being trusted. */
function admittedIn(record: CollectionRecord): readonly string[] {
  return [...new Set([...knownHolders(record), ...record.mirrors.map(({ node_id }) => node_id)])];
}

function roleOf(nodeId: string, record: CollectionRecord, report: Confirmation | undefined): CollectionHolder["role"] {
  if (!admittedIn(record).includes(nodeId)) return "not-admitted";
  if (report?.follows === "rules") return "removed";
  if (report?.follows === "index") return "index-only";
  return record.custodians.includes(nodeId) ? "custodian" : "holder";
}
