/** The new owner's side of a handover: it accepts an offer, and owns the collection once that is signed over. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import { isMirror, type MirrorState } from "../../../archive/collections/mirror-states.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { handoverEdit } from "../../../archive/lifecycle/stored-handovers.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { CLOSED_RULES } from "../../../contract/collections/collection-rules.ts";
import type { PresentId, PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { GroupHandover } from "../../../contract/reports/group-view.ts";
import { entryProblem } from "../../../contract/settings/accept-entries.ts";
import { handoverBetween, MAX_HANDOVERS, type Offer } from "../../../protocol/collection-handover.ts";
import type { CollectionRecord } from "../../../protocol/collection-record.ts";
import { refOf } from "../../mirrors/follow/apply-record.ts";
import type { Mirrors } from "../../mirrors/follow/mirrors.ts";
import { type PlacedMirrors, placedEdit } from "../../mirrors/follow/placed-mirrors.ts";
import { hasFiles } from "../../mirrors/follow/stored-files.ts";
import { isNameUsed } from "../../mirrors/follow/take-over.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";
import { GroupError } from "../errors.ts";
import type { HeldGroup } from "../interfaces.ts";
import { isUsableIn, successionOf } from "./succession.ts";

export interface TakingParts {
  readonly services: Pick<
    ArchiveServices,
    "settings" | "edits" | "collectionList" | "mirrorStates" | "holdings" | "blobs"
  >;
  readonly records: Pick<CollectionRecords, "get" | "listedFiles" | "signedFiles">;
  readonly mirrors: Pick<Mirrors, "inherit" | "checkInheritance">;
  readonly placed: Pick<PlacedMirrors, "all">;
  readonly changes: Pick<AuditLogService, "record">;
  readonly nodeId: () => PresentNodeId;
  readonly presentId: PresentId;
  readonly nameOf: (nodeId: string) => string;
}

interface Offered {
  readonly local: string;
  readonly owner: string;
  readonly state: MirrorState;
  readonly record: CollectionRecord;
  readonly offer: Offer;
  /** The name under which an administrator has accepted it. */
  readonly as: string | undefined;
}

export interface Accepted extends Offered {
  readonly group: HeldGroup;
  readonly as: string;
}

export class Taking {
  readonly #parts: TakingParts;

  constructor(parts: TakingParts) {
    this.#parts = parts;
  }

  list(group: HeldGroup): readonly GroupHandover[] {
    return this.#offersIn(group).map(({ local, owner: from, record: { collection }, as }) => ({
      ...{ collection, local, from, to: this.#parts.nodeId() },
      state: as === undefined ? "offered" : "accepted",
    }));
  }

  /** A name other than that of the mirror is reserved with an empty private collection. @throws {GroupError} */
  async accept(group: HeldGroup, local: string, wanted: string | undefined, author: string, signal: AbortSignal) {
    const { services, mirrors, changes, nameOf } = this.#parts;
    const offered = this.#offersIn(group).find((one) => one.local === local);
    if (offered === undefined) throw new GroupError("NOT_OFFERED", { group: group.setting.name, local });
    const { owner, offer } = offered;
    if (!group.members.some(({ nodeId, isApproved }) => nodeId === owner && isApproved))
      throw new GroupError("NOT_APPROVED", { group: group.setting.name, member: nameOf(owner) });
    // The owner may be signing the name that it was told.
    const signed = offered.as ?? offer.signed?.handover.to.collection;
    if (signed !== undefined && (wanted ?? signed) !== signed) throw new GroupError("ACCEPTED_AS", { as: signed });
    if (offered.as !== undefined) return offered.as;
    await this.#release(local, signal);
    const isFree = async (name: string) =>
      name === local ||
      (entryProblem("collections", { name, ...CLOSED_RULES }) === undefined &&
        !isNameUsed(services, name) &&
        !(await hasFiles(services, name, signal)));
    const usual = this.#usualName(offered);
    const as = signed ?? wanted ?? ((await isFree(usual)) ? usual : local);
    if (!(await isFree(as))) throw new GroupError("NAME_NOT_FREE", { as });
    if (as === local) mirrors.checkInheritance(local);
    await services.edits.write(
      handoverEdit(local, { ...services.collectionList.handovers.of(local), accepted: { since: offer.since, as } }),
      ...(as === local ? [] : [editOf("collections", as, { name: as, ...CLOSED_RULES }, author)]),
    );
    const subject = `${as}: accepted from ${nameOf(owner)} (${owner})`;
    await changes.record(author, { action: "hand-over-collection", collection: as, subject });
    return as;
  }

  /** Ends the acceptance if the owner has cancelled its offer. */
  async endObsolete(local: string, signal: AbortSignal): Promise<void> {
    const { services, records } = this.#parts;
    const [{ accepted }, state] = [services.collectionList.handovers.of(local), services.mirrorStates.all.get(local)];
    const offer = state && records.get(refOf(state))?.record.offer;
    if (accepted !== undefined && accepted.since !== offer?.since) await this.#release(local, signal);
  }

  /** A member that leaves takes only what is already signed over. */
  acceptedIn(group: HeldGroup, local: string): Accepted | undefined {
    if (this.#parts.services.collectionList.handovers.of(local).accepted === undefined) return undefined;
    const offered = this.#offersIn(group).find((one) => one.local === local);
    if (offered?.as === undefined) return undefined;
    const isWanted = offered.offer.signed !== undefined || group.setting.leave === undefined;
    return isWanted ? { ...offered, group, as: offered.as } : undefined;
  }

  /**
   * Checks all files, and owns the collection if it is signed over. It must run outside the collection's turn.
   *
   * @returns whether only the owner's signature is missing
   */
  async advance(accepted: Accepted, author: string, signal: AbortSignal): Promise<boolean> {
    if (!(await this.#hasAllFiles(accepted, signal))) return false;
    if (accepted.offer.signed === undefined) return true;
    await this.#own(accepted, author, signal);
    return false;
  }

  /** Readers have links to a collection that comes back. */
  #usualName({ local, record }: Offered): string {
    return this.#parts.placed.all.get(local)?.wasOwn === true ? local : record.collection;
  }

  #offersIn({ setting, id }: HeldGroup): readonly Offered[] {
    const { services, records, placed, presentId, nodeId } = this.#parts;
    const copies = [...placed.all].filter(([, { group }]) => group === setting.name);
    return copies.flatMap(([local]) => {
      const state = services.mirrorStates.all.get(local);
      if (!isMirror(state)) return [];
      const stored = records.get(refOf(state));
      if (stored?.record.offer === undefined || stored.isRevoked) return [];
      const { record } = stored;
      const { offer } = stored.record;
      if (presentId(offer.to) !== nodeId() || !isUsableIn(id, record)) return [];
      const { accepted } = services.collectionList.handovers.of(local);
      const as = accepted?.since === offer.since ? accepted.as : undefined;
      return { local, owner: presentId(state.owner), state, record, offer, as };
    });
  }

  async #release(local: string, signal: AbortSignal): Promise<void> {
    const { services } = this.#parts;
    const { accepted, ...rest } = services.collectionList.handovers.of(local);
    if (accepted === undefined) return;
    const { as } = accepted;
    const isUnused = as !== local && services.settings.get("collections", as)?.owner === "user";
    // Unlike a deletion, this leaves the name free.
    const removal = { ...editOf("collections", as, null, ""), value: null };
    const isEmpty = isUnused && !(await hasFiles(services, as, signal));
    await services.edits.write(handoverEdit(local, rest), ...(isEmpty ? [removal] : []));
  }

  async #hasAllFiles({ local, state }: Offered, signal: AbortSignal): Promise<boolean> {
    const { services, records } = this.#parts;
    for await (const listed of records.listedFiles(refOf(state), undefined, signal)) {
      const signed = await records.signedFiles(refOf(state), listed, signal);
      if ((await services.holdings.heldOf(local, [...signed], signal)).size < signed.size) return false;
    }
    return true;
  }

  async #own(accepted: Accepted, author: string, signal: AbortSignal): Promise<void> {
    const { services, mirrors, presentId, nodeId, nameOf } = this.#parts;
    const { group, local, owner, state, record, offer, as } = accepted;
    const received = [...(record.handovers ?? []), ...[offer.signed ?? []].flat()].slice(-MAX_HANDOVERS);
    const ends = { from: record, to: { owner: nodeId(), collection: as } };
    if (handoverBetween(received, ends, presentId, Date.now()) === undefined)
      throw new GroupError("INVALID_RESPONSE", { reason: `the handover of ${nameOf(owner)} is not valid` });
    const reserved = services.settings.get("collections", as);
    if (as !== local && (reserved?.owner !== "user" || reserved.value.access !== "Private"))
      throw new GroupError("RESERVATION_CHANGED", { as });
    const succession = { group, record, consented: state.custodians, staying: [owner] };
    const { custody, placement } = successionOf(this.#parts, succession);
    const { adoptions } = record;
    const edits = [
      ...(as === local ? [] : [handoverEdit(local, {})]),
      handoverEdit(as, { received, ...(adoptions && { adoptions }) }),
      placedEdit(local, null),
      placementEdit(as, placement),
    ];
    await mirrors.inherit(local, { as, version: record.version, custody, edits }, author, signal);
  }
}
