/** Lists, issues, revokes and uses the invitations of this archive. All changes can throw `StorageError`. */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import type { ArchiveServices } from "../../archive/archive.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import type { NewEdit } from "../../archive/edits/edits.ts";
import {
  type InvitationState,
  invitationEdit,
  type StoredInvitation,
} from "../../archive/settings/invitation-store.ts";
import { PeerNameSchema } from "../../contract/documents/documents.ts";
import {
  INVITATION_LIMITS,
  InvitationOfferSchema,
  invitationId,
  newInvitationSecret,
} from "../../contract/identity/invitation.ts";
import { parseDurationMs } from "../../contract/input/duration-input.ts";
import type { PeerSetting } from "../../contract/settings/peers.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { InvitationStatus } from "../../protocol/invitation-messages.ts";
import { InvitationError } from "./errors.ts";
import { grantOffers, offersOf } from "./offered-collections.ts";

/** One line of `peer invitations --json`, and of the API. Times are RFC 3339. */
export const InvitationRowSchema = Type.Object({
  id: Type.String(),
  state: Type.Enum(["open", "used", "expired", "revoked", "cancelled"], {
    description: "`cancelled`: it was open during a restore, a failover or a forced promotion",
  }),
  name: Type.String({ description: "The local name for the invitee; may be empty" }),
  author: Type.String(),
  created_at: Type.String(),
  expires_at: Type.String(),
  offers: Type.Optional(Type.Array(InvitationOfferSchema)),
  group: Type.Optional(Type.String({ description: "The group that it is for. Absent: it makes a peer" })),
  used_by: Type.Optional(Type.Object({ node_id: Type.String(), name: Type.String(), at: Type.String() })),
});
export type InvitationRow = Readonly<Static<typeof InvitationRowSchema>>;

/** As typed. Absent or empty: the default. */
export interface InvitationFields {
  readonly name?: string | undefined;
  readonly expires?: string | undefined;
  /** Names of collections. */
  readonly offers?: readonly string[] | undefined;
}

/** A node that has proved its key and presents a secret. */
export interface Invitee {
  readonly nodeId: string;
  readonly isTrusted: boolean;
  /** The entry of users that makes it trusted; absent if it needs none. */
  readonly entry: PeerSetting | undefined;
}

export interface IssuedInvitationsParts {
  readonly services: Pick<ArchiveServices, "invitationStore" | "peerMarks" | "collectionList">;
  readonly changes: Pick<AuditLogService, "record">;
  readonly nameOf: (nodeId: string) => string;
  readonly nowMs: () => number;
}

const MAX_OPEN = 100;
/** Older ones are deleted. Their secrets are unknown then, so they stay invalid. */
const MAX_CLOSED = 400;
const ID_CHARS = 16;
const MIN_PREFIX_CHARS = 6;

export class IssuedInvitations {
  readonly #parts: IssuedInvitationsParts;
  /** Each change depends on the state that it has read. */
  readonly #lock = new Semaphore();

  constructor(parts: IssuedInvitationsParts) {
    this.#parts = parts;
  }

  /** Newest first. */
  list(): readonly InvitationRow[] {
    return this.#parts.services.invitationStore.all().map((stored) => this.#rowOf(stored));
  }

  get hasOpen(): boolean {
    return this.#parts.services.invitationStore.all().some((stored) => this.#stateOf(stored) === "open");
  }

  /** @throws {InvitationError} */
  async issue(fields: InvitationFields, author: string, group?: StoredInvitation["group"]) {
    const { services, changes, nowMs } = this.#parts;
    const name = localName(fields.name);
    const lifetimeMs = lifetimeOf(fields.expires);
    const offers = [...offersOf(services.collectionList, fields.offers ?? [])];
    using _permit = await this.#lock.acquire();
    const { open = [], closed = [] } = Object.groupBy(services.invitationStore.all(), (stored) =>
      this.#stateOf(stored) === "open" ? "open" : "closed",
    );
    if (open.length >= MAX_OPEN) throw new InvitationError("TOO_MANY", { most: MAX_OPEN });
    const secret = newInvitationSecret();
    const epoch = await services.invitationStore.epoch();
    const createdMs = nowMs();
    const invitation = {
      id: invitationId(secret),
      name,
      author,
      createdMs,
      expiresMs: createdMs + lifetimeMs,
      epoch,
      ...(offers.length > 0 && { offers }),
      ...(group && { group }),
    };
    await services.invitationStore.write({ invitation, deleted: closed.slice(MAX_CLOSED).map(({ id }) => id) }, author);
    await changes.record(author, { action: "create-invitation", subject: subjectOf(invitation) });
    return { row: this.#rowOf(invitation), secret, expiresMs: invitation.expiresMs };
  }

  /**
   * @param id - or its beginning
   * @throws {InvitationError} `NOT_FOUND`, `ALREADY_USED`
   */
  async revoke(id: string, author: string): Promise<InvitationRow> {
    const { services, changes, nowMs } = this.#parts;
    using _permit = await this.#lock.acquire();
    const stored = this.revocable(id);
    if (stored.revokedMs !== undefined) return this.#rowOf(stored);
    const invitation = { ...stored, revokedMs: nowMs() };
    await services.invitationStore.write({ invitation }, author);
    await changes.record(author, { action: "revoke-invitation", subject: subjectOf(stored) });
    return this.#rowOf(invitation);
  }

  /** Throws what `revoke` would throw. */
  revocable(id: string): StoredInvitation {
    const prefix = id.trim().toLowerCase();
    const [stored, other] = this.#parts.services.invitationStore.all().filter((one) => one.id.startsWith(prefix));
    if (stored === undefined || other !== undefined || prefix.length < MIN_PREFIX_CHARS) {
      throw new InvitationError("NOT_FOUND", {});
    }
    if (stored.used !== undefined) throw new InvitationError("ALREADY_USED", { nodeId: stored.used.nodeId });
    return stored;
  }

  /** @param inviteeNow - is called under the lock; returns `undefined` if the node must not be trusted */
  async use(secret: string, inviteeNow: () => Invitee | undefined): Promise<InvitationStatus> {
    const { services, nowMs } = this.#parts;
    using _permit = await this.#lock.acquire();
    const invitee = inviteeNow();
    if (invitee === undefined) return "refused";
    const { nodeId, isTrusted, entry } = invitee;
    const stored = services.invitationStore.get(invitationId(secret));
    // The invitee may repeat its request for years, and this archive may have been rebuilt since.
    if (stored === undefined) return isTrusted ? "accepted" : "unknown";
    // The caller is of a release without groups, and would take the inviter for a peer.
    if (stored.group !== undefined) return "refused";
    if (stored.used?.nodeId === nodeId) return isTrusted ? "accepted" : "removed";
    const state = this.#stateOf(stored);
    if (state !== "open") return state;
    const { author, offers = [] } = stored;
    await services.invitationStore.write(
      { invitation: { ...stored, used: { nodeId, atMs: nowMs() } }, peer: entry },
      author,
    );
    await this.#noteUse(stored, nodeId);
    await grantOffers(
      { collections: services.collectionList, changes: this.#parts.changes },
      { offers, nodeId, author },
    );
    return "accepted";
  }

  /** @param admit - stores the edit together with the new member. Absent: the invitation is only checked. */
  async useForGroup(
    { secret, group, nodeId }: { readonly secret: string; readonly group: string; readonly nodeId: string },
    admit?: (used: NewEdit) => Promise<void>,
  ): Promise<InvitationStatus> {
    const { services, nowMs } = this.#parts;
    using _permit = await this.#lock.acquire();
    const stored = services.invitationStore.get(invitationId(secret));
    if (stored?.group?.id !== group) return "unknown";
    if (stored.used?.nodeId === nodeId) return "removed";
    const state = this.#stateOf(stored);
    if (state !== "open") return state;
    if (admit === undefined) return "accepted";
    await admit(invitationEdit({ ...stored, used: { nodeId, atMs: nowMs() } }, stored.author));
    await this.#noteUse(stored, nodeId);
    return "accepted";
  }

  async #noteUse({ id, name, author, group }: StoredInvitation, nodeId: string): Promise<void> {
    const { services, changes, nameOf } = this.#parts;
    if (name !== "") await services.peerMarks.setName(nodeId, name, author);
    const subject = `${id.slice(0, ID_CHARS)}: “${nameOf(nodeId)}” ${nodeId}${group ? `, group ${group.name}` : ""}`;
    await changes.record(author, { action: "use-invitation", subject });
  }

  #stateOf(stored: StoredInvitation): InvitationState {
    return this.#parts.services.invitationStore.stateOf(stored, this.#parts.nowMs());
  }

  #rowOf(stored: StoredInvitation): InvitationRow {
    const { id, name, author, createdMs, expiresMs, offers, group, used } = stored;
    const time = (ms: number) => wholeSeconds(new Date(ms));
    return {
      id: id.slice(0, ID_CHARS),
      state: this.#stateOf(stored),
      name,
      author,
      created_at: time(createdMs),
      expires_at: time(expiresMs),
      ...(offers && { offers }),
      ...(group && { group: group.name }),
      ...(used && { used_by: { node_id: used.nodeId, name: this.#parts.nameOf(used.nodeId), at: time(used.atMs) } }),
    };
  }
}

/** @throws {InvitationError} `BAD_NAME` */
export function localName(typed = ""): string {
  const name = typed.trim();
  if (name === "" || Value.Check(PeerNameSchema, name)) return name;
  throw new InvitationError("BAD_NAME", {});
}

function lifetimeOf(typed = ""): number {
  const lifetimeMs = typed.trim() === "" ? INVITATION_LIMITS.defaultLifetimeMs : (parseDurationMs(typed) ?? 0);
  if (lifetimeMs >= 1_000 && lifetimeMs <= INVITATION_LIMITS.maxLifetimeMs) return lifetimeMs;
  throw new InvitationError("BAD_LIFETIME", {});
}

function subjectOf({ id, name, offers = [], group }: StoredInvitation): string {
  const offered = offers.map((offer) => (offer.dark ? `${offer.name} (custody)` : offer.name)).join(", ");
  return `${id.slice(0, ID_CHARS)}${name === "" ? "" : ` (${name})`}${offered === "" ? "" : `, offers ${offered}`}${group ? `, group ${group.name}` : ""}`;
}
