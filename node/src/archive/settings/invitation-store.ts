/**
 * The invitations that this archive has issued, and the peers that it has gained by invitations. Both are edits in the
 * journal, where an invitation has only the hash of its secret.
 */

import { randomUUID } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { InvitationOfferSchema } from "../../contract/identity/invitation.ts";
import type { PeerSetting } from "../../contract/settings/peers.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CachedEdits, EditService, NewEdit } from "../edits/edits.ts";
import { readTerm } from "../promotion/term-file.ts";
import { readInvitationEpoch } from "./invitation-epoch.ts";
import { editOf } from "./user-entries.ts";

const INVITATION = "invitation";
const INVITED_PEER = "invited-peer";

/** Times are epoch milliseconds. */
const Time = Type.Integer({ minimum: 0, maximum: 253_402_300_799_000 });
const StoredSchema = Type.Object({
  /** The local name for the invitee; may be empty. */
  name: Type.String(),
  author: Type.String(),
  createdMs: Time,
  expiresMs: Time,
  epoch: Type.String(),
  offers: Type.Optional(Type.Array(InvitationOfferSchema)),
  /** The id and the local name of the group that it is for. */
  group: Type.Optional(Type.Object({ id: Type.String(), name: Type.String() })),
  revokedMs: Type.Optional(Time),
  used: Type.Optional(Type.Object({ nodeId: Type.String(), atMs: Time })),
});

export interface StoredInvitation extends Static<typeof StoredSchema> {
  /** `invitationId` of its secret. */
  readonly id: string;
}

export type InvitationState = "open" | "used" | "expired" | "revoked" | "cancelled";

/** Marks an entry of users as the result of an invitation. */
export interface InvitedMark {
  readonly id: string;
  readonly nodeId: string;
}

export interface InvitationChange {
  readonly invitation?: StoredInvitation;
  /** Becomes an entry of users, with a mark. */
  readonly peer?: PeerSetting | undefined;
  /** Ids of invitations. */
  readonly deleted?: readonly string[];
}

export class InvitationStore implements Component {
  readonly name = "issued invitations";
  readonly #edits: Pick<EditService, "write">;
  readonly #invitations: CachedEdits;
  readonly #marks: CachedEdits;
  readonly #dataDir: string;
  readonly #epochLock = new Semaphore();
  #epoch: string | undefined;

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "write" | "cached">, dataDir: string) {
    this.#edits = edits;
    this.#invitations = edits.cached(INVITATION);
    this.#marks = edits.cached(INVITED_PEER);
    this.#dataDir = dataDir;
  }

  /** Until then, no invitation is open. */
  async start(): Promise<void> {
    this.#epoch = await readInvitationEpoch(this.#dataDir, (await readTerm(this.#dataDir)).joined);
  }

  async stop(): Promise<void> {}

  /** The epoch of new invitations. */
  async epoch(): Promise<string> {
    using _permit = await this.#epochLock.acquire();
    while (this.#epoch === undefined) {
      await writeDurably(dataFiles(this.#dataDir).invitationEpoch, `${randomUUID()}\n`);
      await this.start();
    }
    return this.#epoch;
  }

  get(id: string): StoredInvitation | undefined {
    const value = this.#invitations.get(id)?.value;
    return Value.Check(StoredSchema, value) ? { ...value, id } : undefined;
  }

  /** Newest first. */
  all(): readonly StoredInvitation[] {
    const all = this.#invitations.all().flatMap(({ key }) => this.get(key) ?? []);
    return all.sort((one, other) => other.createdMs - one.createdMs);
  }

  stateOf({ used, revokedMs, expiresMs, epoch }: StoredInvitation, nowMs: number): InvitationState {
    if (used !== undefined) return "used";
    if (revokedMs !== undefined) return "revoked";
    if (nowMs >= expiresMs) return "expired";
    return epoch === this.#epoch ? "open" : "cancelled";
  }

  get marks(): readonly InvitedMark[] {
    return this.#marks.all().flatMap(({ key, value }) => (typeof value === "string" ? { id: value, nodeId: key } : []));
  }

  /**
   * Stores all of the change or nothing, so that an invitation is never used without its peer being trusted.
   *
   * @throws {StorageError}
   */
  async write({ invitation, peer, deleted = [] }: InvitationChange, author: string): Promise<void> {
    const edits = deleted.map((id) => edit(INVITATION, id, null, author));
    if (invitation !== undefined) edits.push(invitationEdit(invitation, author));
    if (peer !== undefined) {
      const markId = randomUUID().replaceAll("-", "");
      edits.push(edit(INVITED_PEER, peer.nodeID, markId, author), editOf("peers", peer.nodeID, peer, author));
    }
    await this.#edits.write(...edits);
  }

  /**
   * Deletes the marks together with the entries of users, even if another owner has entries for these peers.
   *
   * @throws {StorageError}
   */
  async deletePeers(marks: readonly InvitedMark[]): Promise<void> {
    const edits = marks.flatMap(({ nodeId }) => [
      edit(INVITED_PEER, nodeId, null, ""),
      editOf("peers", nodeId, null, ""),
    ]);
    if (edits.length > 0) await this.#edits.write(...edits);
  }
}

export function invitationEdit({ id, ...value }: StoredInvitation, author: string): NewEdit {
  return edit(INVITATION, id, value, author);
}

function edit(kind: string, key: string, value: NewEdit["value"], author: string): NewEdit {
  return { kind, key, value, collection: "", author };
}
