/** What the simulated members of the bench `group` know: the list, all collections, and who keeps which. */
import { randomBytes } from "node:crypto";
import type { Placement } from "../../../node/src/contract/collections/placement.ts";
import { blocksOf, type FeedBlock, fileLists } from "../../../node/src/protocol/collection-feed.ts";
import { type SignedCollectionRecord, signCollectionRecord } from "../../../node/src/protocol/collection-record.ts";
import { type SignedGroupList, signGroupList } from "../../../node/src/protocol/group-list.ts";
import type { OwnCollection } from "../../../node/src/protocol/group-status.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import type { ScriptedPeer } from "../../testkit/federation/scripted-peer.ts";

export const GROUP = "heritage";
export const COPIES = 3;
export const SPACE_BYTES = 2 ** 30;
const FILES = 2;
/** Holders and substitutes of one collection. */
const PLACED = 4;

export interface RealMember {
  readonly nodeId: string;
  readonly endpoint: string;
}

export interface Collection {
  readonly owner: string;
  readonly name: string;
  readonly isPrivate: boolean;
  readonly files: readonly SampleFile[];
  /** For a collection of the real member, they follow its status. */
  placement: Pick<Placement, "holders" | "substitutes">;
  /** Absent for a collection of the real member. */
  record?: { readonly signed: SignedCollectionRecord; readonly blocks: readonly FeedBlock[] };
}

export interface SimulatedGroup {
  readonly real: RealMember;
  readonly signed: SignedGroupList;
  readonly collections: readonly Collection[];
}

export const bytesOf = ({ files }: Collection): number => files.reduce((sum, { bytes }) => sum + bytes.length, 0);

/** As a real member names it. */
export const nameAt = (nodeId: string, { owner, name }: Collection): string =>
  nodeId === owner ? name : `${name}-${owner.slice(0, 8)}`;

export const isPlacedAt = (nodeId: string, { placement }: Collection): boolean =>
  placement.holders.includes(nodeId) || placement.substitutes.includes(nodeId);

export function reportOf(collection: Collection): OwnCollection {
  const { name, placement, isPrivate: restricted } = collection;
  return { collection: name, copies: COPIES, ...placement, bytes: bytesOf(collection), restricted, verified: COPIES };
}

/** The first peer is the coordinator. Every member is holder and substitute equally often. */
export function simulatedGroup(real: RealMember, peers: readonly ScriptedPeer[], perMember: number): SimulatedGroup {
  const [coordinator] = peers;
  if (coordinator === undefined) throw new Error("a group needs a coordinator");
  const all = [real, ...peers];
  const members = all.map(({ nodeId, endpoint }, at) => ({ node_id: nodeId, name: `m${at}`, addresses: [endpoint] }));
  const signed = signGroupList(
    { name: GROUP, nonce: randomBytes(16).toString("hex") },
    { grace_seconds: 7 * 86_400, members },
    { ...coordinator.keys, nowMs: Date.now() },
  );
  const collections = all.flatMap(({ nodeId: owner }, at) =>
    Array.from({ length: perMember }, (_none, number): Collection => {
      const files = Array.from({ length: FILES }, (_file, n) =>
        sampleFile({ name: `m${at}c${number}f${n}`, pages: 2 }),
      );
      const collection = { owner, name: `c${number}`, isPrivate: number % 5 === 4, files };
      const peer = peers[at - 1];
      if (peer === undefined) return { ...collection, placement: { holders: [], substitutes: [] } };
      const next = [...all.slice(at + 1), ...all.slice(0, at)].slice(number * PLACED, (number + 1) * PLACED);
      const ids = next.map(({ nodeId }) => nodeId);
      const placed = { ...collection, placement: { holders: ids.slice(0, 2), substitutes: ids.slice(2) } };
      return { ...placed, record: recordOf(placed, peer, next, signed.list.id) };
    }),
  );
  return { real, signed, collections };
}

function recordOf(collection: Collection, { keys }: ScriptedPeer, placed: readonly RealMember[], group: string) {
  const { owner, name, isPrivate, files, placement } = collection;
  const blocks = [...blocksOf(fileLists(files.map(({ sha256 }) => sha256)), undefined)];
  const custodians = placed.map(({ nodeId }) => nodeId);
  const signed = signCollectionRecord(
    {
      ...{ owner, collection: name, version: Date.now(), delegation: keys.delegation },
      id: randomBytes(16).toString("hex"),
      description: { title: name, text: "", language: "", contact: "", licence: "" },
      silent: false,
      rules: { access: isPrivate ? "Private" : "Public", embargo_seconds: 0, exclude: [], visibility_rules: [] },
      custodians,
      copies: { min: COPIES, target: COPIES, max: COPIES },
      placement: { group, name: GROUP, copies: COPIES, ...placement, custodians },
      mirrors: placed.map(({ nodeId, endpoint }) => ({
        ...{ node_id: nodeId, collection: nameAt(nodeId, collection), addresses: [endpoint] },
      })),
      feed: { head: blocks.at(-1)?.hash ?? "", blocks: blocks.length },
    },
    keys.serviceKey,
  );
  return { signed, blocks: blocks.map(({ block }) => block).toReversed() };
}
