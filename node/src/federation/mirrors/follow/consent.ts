/**
 * Decides which parts of a record apply at once, and which wait for the holder's consent. Whoever has the owner's key
 * can restrict the copies, but can neither destroy nor publish them. Pure.
 */

import { createHash, hash } from "node:crypto";
import type { MirrorState } from "../../../archive/collections/mirror-states.ts";
import {
  areAsStrict,
  areClosed,
  CLOSED_RULES,
  type CollectionRules,
} from "../../../contract/collections/collection-rules.ts";
import { type LayeredRules, validLayers, withLayer } from "../../../contract/collections/rule-layers.ts";
import { canonicalJson } from "../../../contract/cryptography/canonical-json.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import type { PendingConsent } from "../../../contract/reports/mirror-status.ts";
import type { ConsentKind } from "../../../contract/settings/mirrors.ts";
import { copyCountsOf } from "../../../contract/settings/policies.ts";
import {
  admittedBy,
  type CollectionRef,
  needsCustody,
  recordCustody,
  recordRules,
} from "../../../protocol/collection-record.ts";
import { knows, type Mark, marksOf, union } from "../../../protocol/record-lineage.ts";
import { marksKept } from "../records/displaced-records.ts";
import type { StoredRecord } from "../records/interfaces.ts";

type Copies = NonNullable<MirrorState["copies"]>;

/** The parts of a record that decide who gets what. */
export interface Terms extends LayeredRules {
  readonly enforcers?: string[] | undefined;
  readonly custodians: string[];
  readonly holders: string[] | undefined;
  readonly copies: Copies | undefined;
}

/** Withdrawals that wait for consent. */
export interface Backlog {
  readonly files: number;
  readonly pages: number;
  readonly bytes: number;
  readonly examples: string[];
  /** Changes with the set. */
  readonly digest: string;
}

export interface Backlogs {
  /** Files that the owner wants deleted. */
  readonly deletions: Backlog;
  /** See `Reopenings`. `restrictedFiles` are those of the `files` that a consent in advance does not cover. */
  readonly reopenings: Backlog & { readonly restrictedFiles: number };
}

const EXAMPLES = 10;
const LOST = ", although the owner may have lost these restrictions instead of ending them";

/** Adds up a backlog. */
export class Tally {
  readonly #counts = { files: 0, pages: 0, bytes: 0 };
  readonly #examples: string[] = [];
  readonly #digest = createHash("sha256");

  get needsExample(): boolean {
    return this.#examples.length < EXAMPLES;
  }

  add(kind: "files" | "pages", id: string, label: string, bytes: number): void {
    this.#counts[kind] += 1;
    this.#counts.bytes += bytes;
    this.#digest.update(`${id}\n`);
    if (this.needsExample) this.#examples.push(label);
  }

  /** For what the consent covers too, but is not worth counting or naming. */
  include(id: string): void {
    this.#digest.update(`${id}\n`);
  }

  result(): Backlog {
    return { ...this.#counts, examples: this.#examples, digest: this.#digest.digest("hex") };
  }
}

/** @param guarded - see `GuardedFiles` */
export function withGuarded(backlogs: Backlogs, guarded: Backlog | undefined): Backlogs {
  if (guarded === undefined) return backlogs;
  const { files, restrictedFiles, examples, digest } = backlogs.reopenings;
  const reopenings = {
    ...backlogs.reopenings,
    files: files + guarded.files,
    restrictedFiles: restrictedFiles + guarded.files,
    examples: [...guarded.examples, ...examples].slice(0, EXAMPLES),
    digest: digest + guarded.digest,
  };
  return { ...backlogs, reopenings };
}

const PRIVATE: CollectionRules = { access: "Private", embargoSeconds: 0, exclude: [] };
const DEFAULT_COPIES = copyCountsOf({});
const COUNTS = ["minCopies", "targetCopies", "maxCopies"] as const;

/** Those of the records, and of the notice that closes the copy. */
export const marksHeld = (stored: StoredRecord): readonly Mark[] => [
  ...marksKept(stored),
  ...marksOf(stored.revokedBy === undefined ? [] : [stored.revokedBy.notice]),
];

/** The marks of restrictions in force that the record's signer did not know. What the record lacks of these, nobody has ended. */
export function unknownMarks({ marks = [] }: MirrorState, stored: StoredRecord): readonly Mark[] {
  return union([...marks, ...marksHeld(stored)]).filter((mark) => !knows(stored.record.lineage, mark));
}

/** The form in a mirror's state. Equal sets must be equal there, because each write of the state applies the record again. */
export const notedMarks = (marks: readonly Mark[]): { readonly marks: Mark[] | undefined } => ({
  marks: marks.length === 0 ? undefined : [...union(marks)],
});

/** What the owner asks for. @param presentId - follows changes of identity */
export function termsOf({ record, isRevoked }: StoredRecord, presentId: PresentId): Terms {
  const { custodians = [], holders, copies } = recordCustody(record);
  const counts = copies && copyCountsOf(copies);
  if (isRevoked) return { rules: PRIVATE, custodians: [], holders: [], copies: counts };
  const rules = record.deleted === true ? undefined : recordRules(record);
  // Only the owner knows whom it trusts.
  const admitted = rules?.access === "Federation" && !needsCustody(rules) ? admittedBy(record) : holders;
  return {
    rules: rules ?? CLOSED_RULES,
    custodians: custodians.map(presentId),
    holders: admitted?.map(presentId),
    enforcers: record.enforcers?.map(presentId),
    copies: counts,
  };
}

/**
 * The terms in force once those of a record have arrived. By adding the mirror, the holder has accepted the first ones.
 *
 * @param self - the holder's node id. Becoming a custodian gives nobody else anything.
 */
export function termsInForce(
  state: MirrorState,
  wanted: Terms,
  accepted: ReadonlySet<ConsentKind>,
  self: string,
): Terms {
  const { rules = wanted.rules, custodians = wanted.custodians } = state;
  const isKnown = new Set([...custodians, self]);
  const lowersCopies = state.version !== undefined && !accepted.has("fewerCopies") && isLower(state, wanted);
  const isAccepted = accepted.has("opening") || !opens(rules, wanted.rules);
  const inForce = isAccepted ? wanted : withLayer({ rules, layers: state.layers }, wanted.rules);
  return {
    rules: inForce.rules,
    layers: inForce.layers,
    enforcers: wanted.enforcers,
    custodians: wanted.custodians.filter((id) => accepted.has("custodians") || isKnown.has(id)),
    holders: wanted.holders,
    copies: lowersCopies ? higher(state.copies ?? DEFAULT_COPIES, wanted.copies ?? DEFAULT_COPIES) : wanted.copies,
  };
}

/**
 * @param state - to which `wanted` has been applied
 * @param mayBeLost - see `unknownMarks`
 */
export function pendingConsents(
  name: string,
  state: MirrorState,
  wanted: Terms,
  { deletions, reopenings }: Backlogs,
  mayBeLost = false,
): PendingConsent[] {
  const pending: PendingConsent[] = [];
  const idOf = (...change: readonly unknown[]) => changeId(name, ...change);
  if (deletions.files > 0) {
    const { files, bytes, examples, digest } = deletions;
    const summary = `delete ${counted(files, "withdrawn file")} with ${counted(bytes, "byte")}`;
    pending.push({ kind: "deletions", id: idOf("deletions", digest), summary, files, bytes, examples });
  }
  if (isLower(state, wanted)) {
    const [from, to] = [state.copies ?? DEFAULT_COPIES, wanted.copies ?? DEFAULT_COPIES];
    const summary = `lower the minimum, target and maximum number of copies from ${listed(from)} to ${listed(to)}`;
    pending.push({ kind: "fewerCopies", id: idOf("fewerCopies", from, to), summary, from, to });
  }
  const { beforeTrash: _notRestored, ...withoutTrash } = state;
  const openings = openingConsent(name, mayBeLost ? withoutTrash : state, wanted.rules, reopenings);
  pending.push(...openings.map((one) => (mayBeLost ? { ...one, summary: one.summary + LOST, mayBeLost } : one)));
  const added = wanted.custodians.filter((id) => state.custodians?.includes(id) === false).toSorted();
  if (added.length > 0) {
    const summary = `let ${counted(added.length, "new custodian")} copy restricted files from this archive`;
    pending.push({ kind: "custodians", id: idOf("custodians", added), summary, added });
  }
  return pending;
}

function openingConsent(
  name: string,
  state: MirrorState,
  to: CollectionRules,
  reopenings: Backlogs["reopenings"],
): readonly Extract<PendingConsent, { kind: "opening" }>[] {
  const lifted = validLayers({ ...state, rules: state.rules ?? to })?.slice(0, -1);
  // The merged lists may hide more than the layers, so they are shown only if there are several.
  const inForce = (lifted?.length === 1 ? lifted[0] : state.rules) ?? to;
  const beforeTrash = opens(inForce, to) ? state.beforeTrash : undefined;
  const from = beforeTrash?.rules ?? inForce;
  const { files, pages, examples, digest, restrictedFiles } = reopenings;
  if (!opens(inForce, to) && files + pages === 0) return [];
  const restored = beforeTrash
    ? ["show the collection again, which its owner restored from its trash or declared again"]
    : [];
  const changes = [...restored, ...(opens(from, to) ? [rulesChange(from, to)] : []), ...reopened(reopenings)];
  const summary = changes.join(", and ");
  const details = {
    ...(beforeTrash && { fromTrash: true }),
    files,
    pages,
    ...(restrictedFiles > 0 && { restrictedFiles }),
  };
  return [
    { kind: "opening", id: changeId(name, "opening", from, to, digest), summary, from, to, ...details, examples },
  ];
}

export function handoverConsent(name: string, { owner: peer, collection }: CollectionRef): PendingConsent {
  const summary = `follow the collection to its new owner ${peer}`;
  return { kind: "handover", id: changeId(name, "handover", peer, collection), summary, peer, collection };
}

const changeId = (...change: readonly unknown[]): string => hash("sha256", canonicalJson(change)).slice(0, 24);

/** A private mirror shows nothing, whatever its other rules. */
export function opens(from: CollectionRules, to: CollectionRules): boolean {
  return to.access !== "Private" && !areAsStrict(to, from);
}

/** Without numbers in force every file is kept, so the first ones are compared with the defaults only if they divide. */
function isLower({ copies, isDivided }: MirrorState, wanted: Terms): boolean {
  if (copies === undefined && (isDivided !== true || wanted.copies === undefined)) return false;
  return COUNTS.some((count) => (wanted.copies ?? DEFAULT_COPIES)[count] < (copies ?? DEFAULT_COPIES)[count]);
}

function higher(one: Copies, other: Copies): Copies {
  return {
    minCopies: Math.max(one.minCopies, other.minCopies),
    targetCopies: Math.max(one.targetCopies, other.targetCopies),
    maxCopies: Math.max(one.maxCopies, other.maxCopies),
  };
}

function rulesChange(from: CollectionRules, to: CollectionRules): string {
  if (areClosed(from)) return `reopen the closed mirror with access ${to.access}`;
  const lists = (rules: CollectionRules) => canonicalJson([rules.exclude, rules.visibilityRules ?? []]);
  const changes = [
    from.access === to.access ? [] : `access ${to.access} instead of ${from.access}`,
    to.embargoSeconds < from.embargoSeconds ? `${to.embargoSeconds === 0 ? "no" : "a shorter"} embargo` : [],
    lists(from) === lists(to) ? [] : "other exclusions",
  ];
  return `show more (${changes.flat().join(", ")})`;
}

function reopened({ files: all, pages, restrictedFiles }: Backlogs["reopenings"]): readonly string[] {
  const files = all - restrictedFiles;
  const parts = [files > 0 ? counted(files, "file") : [], pages > 0 ? counted(pages, "page") : []].flat();
  return [
    parts.length === 0 ? [] : `end the withdrawal of ${parts.join(" and ")}`,
    restrictedFiles === 0
      ? []
      : `add ${counted(restrictedFiles, "file")} that this archive restricts or has taken down`,
  ].flat();
}

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;
const listed = (copies: Copies): string => COUNTS.map((count) => copies[count]).join("/");
