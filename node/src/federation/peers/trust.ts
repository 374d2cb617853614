/** Decides which peers are admitted: by key, by certificate, or by both, as the trust document says. */

import type { PeerCaller } from "../../archive/caller.ts";
import type { ConditionalEntry, TrustDocument } from "../../contract/documents/documents.ts";
import type { PeerRecord } from "../../protocol/peer-record.ts";
import { certificateDigest, type Voucher, vouchersOf } from "./certificate-path.ts";

export type Refusal =
  | "own"
  | "revoked"
  | "expired"
  | "not-yet"
  | "pins"
  | "version"
  /** The node is listed, but must also present a certificate from a trusted CA. */
  | "certificate"
  /** The node is not listed, and only a certificate can admit it. */
  | "authority";

export type Admission =
  /** The trust document lists the node, or a CA that signed its certificate. */
  | { readonly kind: "trusted"; readonly pins: readonly string[] }
  /** Public mode, and the node is not revoked or otherwise restricted. */
  | { readonly kind: "open" }
  /** Private mode: the node is in a group with this one, and is not approved. It gets only what the group needs. */
  | { readonly kind: "member" }
  /** Private mode: the node is not a peer, but takes part in a campaign with this one. It may use only its routes. */
  | { readonly kind: "guest" }
  /** Private mode: the node awaits approval. */
  | { readonly kind: "pending" }
  | { readonly kind: "refused"; readonly reason: Refusal };

/** The protocol has no code for these, so the wording of `own` is a format, which released peers write and read. */
export const REFUSALS: Readonly<Record<Refusal, string>> = {
  own: "this is the node itself",
  revoked: "the node is revoked",
  expired: "the node's trust period has ended",
  "not-yet": "the node's trust period has not started",
  pins: "the node's certificate keys do not match its pins",
  version: "the node supports only protocol versions below the required minimum",
  certificate: "the node has presented no certificate from an authority that this node trusts for it",
  authority: "the node has presented no certificate from an authority that this node trusts",
};

export const isOwnRefusal = (reason: string): boolean => reason.startsWith(REFUSALS.own);

/** What a node has presented in addition to its key. */
export interface Presented {
  /** Certificate keys that its record lists; absent: pins are not compared. */
  readonly spkis?: readonly string[];
  /** Protocol versions that it speaks; absent: they are not compared. */
  readonly versions?: readonly string[];
  /** Digests of the CAs that currently validate its certificate. */
  readonly authorities?: ReadonlySet<string>;
}

type Member = NonNullable<TrustDocument["members"]>[number];

interface Indexed {
  readonly members: ReadonlyMap<string, Member>;
  readonly entries: ReadonlyMap<string, readonly ConditionalEntry[]>;
  readonly revoked: ReadonlySet<string>;
  /** Digests of the CAs that are trusted for every node. */
  readonly authorities: readonly string[];
  readonly isAdmissionStatic: boolean;
}
const indexes = new WeakMap<TrustDocument, Indexed>();

function indexOf(document: TrustDocument): Indexed {
  const before = indexes.get(document);
  if (before !== undefined) return before;
  const entries = Map.groupBy(entriesOf(document), (entry) => entry.nodeID);
  const authorities = (document.authorities ?? []).flatMap((pem) => certificateDigest(pem) ?? []);
  const isAdmissionStatic =
    authorities.length === 0 &&
    entriesOf(document).every((entry) => (entry.notBefore ?? entry.notAfter ?? entry.authorities) === undefined);
  const members = new Map(document.members?.map((member) => [member.nodeID, member]));
  const indexed = { members, entries, revoked: new Set(document.revoked), authorities, isAdmissionStatic };
  indexes.set(document, indexed);
  return indexed;
}

/** All entries: those that every release knows, and those with conditions. */
export function entriesOf({ entries, conditional = [] }: TrustDocument): readonly ConditionalEntry[] {
  return [...entries, ...conditional];
}

/** Whether admission depends only on the document, and not on times or certificates. */
export function isAdmissionStatic(document: TrustDocument | undefined): boolean {
  return document === undefined || indexOf(document).isAdmissionStatic;
}

/** @param document - without one, no node is admitted */
export function admission(
  document: TrustDocument | undefined,
  nodeId: string,
  nowMs: number,
  shown: Presented = {},
): Admission {
  if (document === undefined) return { kind: "pending" };
  const { members, entries, revoked, authorities } = indexOf(document);
  if (revoked.has(nodeId)) return { kind: "refused", reason: "revoked" };
  const isVouched = isSignedByOne(authorities, shown);
  const named = entries.get(nodeId);
  if (named === undefined) return unnamed(document, isVouched, members.has(nodeId));
  // A node id can be listed by both a FederationPeer and an allow list. One admitting entry is enough.
  let last: Admission = { kind: "pending" };
  for (const entry of named) {
    last = admissionByEntry(entry, nowMs, shown);
    if (last.kind === "trusted" && !isVouched && entry.authorities === undefined) last = byKeyAlone(document, last);
    if (last.kind === "trusted") break;
  }
  return last;
}

function unnamed({ mode, require }: TrustDocument, isVouched: boolean, isMember: boolean): Admission {
  if (isVouched && (require === "CA" || require === "KeyOrCA")) return { kind: "trusted", pins: [] };
  if (mode === "Public") return { kind: "open" };
  if (isMember && (isVouched || require === "Key" || require === "KeyOrCA")) return { kind: "member" };
  return require === "CA" ? { kind: "refused", reason: "authority" } : { kind: "pending" };
}

/** A listed node without a certificate. In Public mode it is still admitted as an untrusted peer. */
function byKeyAlone({ mode, require }: TrustDocument, trusted: Admission): Admission {
  if (require === "Key" || require === "KeyOrCA") return trusted;
  return mode === "Public" ? { kind: "open" } : { kind: "refused", reason: "certificate" };
}

function admissionByEntry(entry: ConditionalEntry, nowMs: number, shown: Presented): Admission {
  const refused = (reason: Refusal): Admission => ({ kind: "refused", reason });
  if (entry.notBefore !== undefined && nowMs < Date.parse(entry.notBefore)) return refused("not-yet");
  if (entry.notAfter !== undefined && nowMs >= Date.parse(entry.notAfter)) return refused("expired");
  const { spkis, versions } = shown;
  const isPinned = entry.pins.length > 0 && spkis !== undefined;
  if (isPinned && !spkis.some((spki) => entry.pins.includes(spki))) return refused("pins");
  if (entry.minVersion !== undefined && versions !== undefined && !speaks(versions, entry.minVersion))
    return refused("version");
  if (entry.authorities !== undefined && !isSignedByOne(entry.authorities, shown)) return refused("certificate");
  return { kind: "trusted", pins: entry.pins };
}

function isSignedByOne(wanted: readonly string[], { authorities }: Presented): boolean {
  return wanted.some((authority) => authorities?.has(authority) === true);
}

/** One of these versions is at least `minimum`; both are `major.minor`. */
function speaks(versions: readonly string[], minimum: string): boolean {
  const [major = 0, minor = 0] = minimum.split(".").map(Number);
  return versions.some((version) => {
    const [ofMajor = 0, ofMinor = 0] = version.split(".").map(Number);
    return ofMajor > major || (ofMajor === major && ofMinor >= minor);
  });
}

/** Whether a certificate from a trusted CA would admit the node. */
export function needsCertificate(admission: Admission): boolean {
  return admission.kind === "refused" && (admission.reason === "certificate" || admission.reason === "authority");
}

/** The next time at which an entry expires; `undefined` if none does. */
export function nextExpiryMs(document: TrustDocument | undefined, nowMs: number): number | undefined {
  const entries = document === undefined ? [] : entriesOf(document);
  const ends = entries.flatMap(({ notAfter }) => (notAfter === undefined ? [] : Date.parse(notAfter)));
  const next = ends.reduce(
    (minimum, endMs) => (endMs > nowMs && endMs < minimum ? endMs : minimum),
    Number.POSITIVE_INFINITY,
  );
  return Number.isFinite(next) ? next : undefined;
}

/** Bounded, because an attacker can create any number of node ids. Nodes without a valid certificate are not stored. */
const MAX_VOUCHED = 4_000;

/** Admission decisions based on the current trust document. */
export class Trust {
  readonly #document: () => TrustDocument | undefined;
  readonly #ownNodeId: () => string;
  readonly #nowMs: () => number;
  /** By node id: the CAs that validated the certificate it presented last. */
  readonly #vouchers = new Map<string, readonly Voucher[]>();
  #vouchersVersion = 0;
  readonly #voucherListeners: (() => void)[] = [];
  /** The other members of this node's campaigns, with the addresses that the owners have signed. */
  guests: ReadonlyMap<string, readonly string[]> = new Map();
  /** Whether a collection is in a group that both the node and this archive are in. */
  isShared: (nodeId: string, collection: string) => boolean = () => false;
  /** By the node's last record; `undefined` without one. A caller that was upgraded has sent its new record. */
  meetsFloor: (nodeId: string) => boolean | undefined = () => undefined;

  constructor(document: () => TrustDocument | undefined, ownNodeId: () => string, nowMs: () => number) {
    this.#document = document;
    this.#ownNodeId = ownNodeId;
    this.#nowMs = nowMs;
  }

  /** Incremented whenever the CAs of a node change. */
  get vouchersVersion(): number {
    return this.#vouchersVersion;
  }

  onVouchersChange(listener: () => void): void {
    this.#voucherListeners.push(listener);
  }

  get isPrivate(): boolean {
    return this.#document()?.mode !== "Public";
  }

  /**
   * Decides on a node that has just proved its key.
   *
   * @param chain - DER of the certificate that it owns, and its intermediates. Empty if the presented certificate is
   * not its own; absent if it presented none, in which case the previous one still counts
   */
  async admitVerified(
    { node_id: nodeId, tls_spki: spkis, versions }: PeerRecord,
    chain?: readonly Uint8Array[],
  ): Promise<Admission> {
    const { authorities = [], peerAuthorities = [] } = this.#document() ?? {};
    if (chain !== undefined)
      this.#vouched(nodeId, await vouchersOf(chain, [...authorities, ...peerAuthorities], this.#nowMs()));
    return this.admits(nodeId, { spkis, versions });
  }

  #vouched(nodeId: string, vouchers: readonly Voucher[]): void {
    const names = (list: readonly Voucher[] = []) => list.map(({ authority }) => authority).join();
    const hasChanged = names(vouchers) !== names(this.#vouchers.get(nodeId));
    this.#vouchers.delete(nodeId);
    if (vouchers.length > 0) this.#vouchers.set(nodeId, vouchers);
    const [oldest] = this.#vouchers.keys();
    if (this.#vouchers.size > MAX_VOUCHED && oldest !== undefined) this.#vouchers.delete(oldest);
    if (!hasChanged) return;
    this.#vouchersVersion += 1;
    for (const listener of this.#voucherListeners) listener();
  }

  /** Whether the trust document lists the node as trusted, even if it also requires a certificate. */
  isNamed(nodeId: string): boolean {
    const admission = this.admits(nodeId);
    return admission.kind === "trusted" || (admission.kind === "refused" && admission.reason === "certificate");
  }

  /** The node ids for which `isNamed` is true. */
  named(): readonly string[] {
    const document = this.#document();
    const listed = document === undefined ? [] : indexOf(document).entries.keys();
    return [...new Set([...listed, ...this.#vouchers.keys()])].filter((nodeId) => this.isNamed(nodeId)).sort();
  }

  blocked(): readonly string[] {
    return this.#document()?.revoked ?? [];
  }

  /** Whether it is a peer or a member of a group. A member may still have to present its certificate, as after a restart. */
  isPartner(nodeId: string): boolean {
    if (this.isNamed(nodeId)) return true;
    const admission = this.admits(nodeId);
    return this.memberOf(nodeId) !== undefined && (admission.kind !== "refused" || needsCertificate(admission));
  }

  /** Whether a globally trusted CA validates the node's certificate. */
  isVouched(nodeId: string): boolean {
    const document = this.#document();
    return document !== undefined && isSignedByOne(indexOf(document).authorities, this.#presentedBy(nodeId));
  }

  /** A node is never its own peer. */
  admits(nodeId: string, shown: Omit<Presented, "authorities"> = {}): Admission {
    if (nodeId === this.#ownNodeId()) return { kind: "refused", reason: "own" };
    const document = this.#document();
    const found = admission(document, nodeId, this.#nowMs(), { ...shown, ...this.#presentedBy(nodeId) });
    return found.kind === "pending" && document !== undefined && this.guests.has(nodeId) ? { kind: "guest" } : found;
  }

  /** @returns `undefined` if the node, which has proved its key, may not call */
  callerOf(nodeId: string, shown?: Pick<Presented, "spkis">): PeerCaller | undefined {
    const { kind } = this.admits(nodeId, shown);
    if (kind === "refused" || kind === "pending") return undefined;
    const meetsFloor = this.meetsFloor(nodeId);
    const caller: PeerCaller = {
      kind: "peer",
      nodeId,
      isTrusted: kind === "trusted",
      ...(meetsFloor !== undefined && { isPlain: !meetsFloor }),
    };
    if (caller.isTrusted) return caller;
    return {
      ...caller,
      ...(kind !== "open" && this.guests.has(nodeId) && { isGuest: true }),
      ...(kind !== "guest" && this.memberOf(nodeId) !== undefined && { isMember: true }),
      ...(kind === "member" && { shares: (collection: string) => this.isShared(nodeId, collection) }),
    };
  }

  /** What the lists of this node's groups say about a node, whether or not it is admitted. */
  memberOf(nodeId: string): Member | undefined {
    const document = this.#document();
    return document && indexOf(document).members.get(nodeId);
  }

  /** The node ids of the other members of a group. */
  membersOf(group: string): readonly string[] {
    return this.#document()?.members?.flatMap(({ nodeID, groups }) => (groups.includes(group) ? nodeID : [])) ?? [];
  }

  /** Its addresses from the signed documents of groups and campaigns; `undefined` if none of these has the node. */
  signedAddressesOf(nodeId: string): readonly string[] | undefined {
    const [ofGroups, ofCampaigns] = [this.memberOf(nodeId)?.addresses, this.guests.get(nodeId)];
    return ofGroups === undefined ? ofCampaigns : [...ofGroups, ...(ofCampaigns ?? [])];
  }

  /** Whether it may call and be called now. */
  isAdmitted(nodeId: string): boolean {
    const { kind } = this.admits(nodeId);
    return kind !== "refused" && kind !== "pending";
  }

  /**
   * Whether to dial the node. Includes listed nodes that still need a certificate, which they present only when
   * dialled. Guests are called only for their campaigns.
   */
  mayDial(nodeId: string): boolean {
    const admission = this.admits(nodeId);
    if (admission.kind === "refused") return admission.reason === "certificate";
    return admission.kind !== "pending" && admission.kind !== "guest";
  }

  #presentedBy(nodeId: string): Pick<Presented, "authorities"> {
    const nowMs = this.#nowMs();
    const valid = (this.#vouchers.get(nodeId) ?? []).filter(({ untilMs }) => nowMs < untilMs);
    return { authorities: new Set(valid.map(({ authority }) => authority)) };
  }
}
