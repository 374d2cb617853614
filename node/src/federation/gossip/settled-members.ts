/**
 * Caches the set of tracked peers. It is needed in every probe period and rarely changes, so it is recomputed only when
 * an input may have changed.
 */
import { isAdmissionStatic } from "../peers/trust.ts";
import type { GossipParts } from "./gossip-parts.ts";
import { type Documents, membersOf } from "./members.ts";

interface Settled extends Documents {
  readonly ownNodeId: string;
  readonly tableVersion: number;
  readonly members: ReadonlySet<string>;
}

export class SettledMembers {
  readonly #parts: Pick<GossipParts, "table" | "documents" | "mayDial" | "ownNodeId">;
  #settled: Settled | undefined;

  constructor(parts: Pick<GossipParts, "table" | "documents" | "mayDial" | "ownNodeId">) {
    this.#parts = parts;
  }

  /** Returns the same set object while nothing has changed. */
  get current(): ReadonlySet<string> {
    const { table, mayDial } = this.#parts;
    const { trust, federation } = this.#parts.documents();
    const ownNodeId = this.#parts.ownNodeId();
    const tableVersion = table.version;
    const before = this.#settled;
    const isSame =
      before?.tableVersion === tableVersion &&
      before.trust === trust &&
      before.federation === federation &&
      before.ownNodeId === ownNodeId;
    if (isSame && isAdmissionStatic(trust)) return before.members;
    const members = membersOf({ trust, federation }, table.all(), mayDial);
    this.#settled = { trust, federation, ownNodeId, tableVersion, members };
    return members;
  }
}
