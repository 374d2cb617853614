/**
 * Both sides of range-based set reconciliation. The initiator sends `firstMessage`, then for each reply the result of
 * `hear`, until no differences remain. The responder is stateless. Pure.
 */
import {
  BEGIN,
  type Bound,
  END,
  ID_BYTES,
  MessageWriter,
  parseRanges,
  type Range,
  RECONCILE_VERSION,
} from "../../../protocol/reconcile-message.ts";
import { type ItemSet, idText } from "./item-set.ts";

/** A range that differs is split into this many parts. A range of fewer than twice as many items is sent id by id. */
const PARTS = 16;
/** Bytes reserved for what may be appended after a message reaches its size limit. */
const MARGIN_BYTES = 200;

export interface ReplyResult {
  /** The next message; absent when reconciliation is complete. */
  readonly reply: Uint8Array | undefined;
  /** Ids that only the other side has, hex. After a full message, a later result can repeat ids and count items again. */
  readonly theirs: readonly string[];
  /** Number of items that only this side has. */
  readonly ours: number;
}

export function firstMessage(set: ItemSet): Uint8Array {
  const out = new MessageWriter();
  split(set, { from: 0, to: set.size, upper: END }, out);
  return out.message();
}

/** @throws {ReconcileError} */
export function answer(set: ItemSet, message: Uint8Array, maxBytes: number): Uint8Array {
  // A peer with a different protocol version is sent this node's version.
  const [version = 0] = message;
  if (version !== RECONCILE_VERSION && version >= 0x60 && version < 0x70) return Uint8Array.of(RECONCILE_VERSION);
  return respond(set, message, { maxBytes, compare: undefined }).message();
}

/** @throws {ReconcileError} */
export function processReply(set: ItemSet, message: Uint8Array, maxBytes: number): ReplyResult {
  const theirs: string[] = [];
  let ours = 0;
  const compare = (ids: Uint8Array, { from, to }: ItemRange): void => {
    const sent = new Set(Array.from({ length: ids.length / ID_BYTES }, (_, at) => idText(ids, at)));
    const own = set.ids(from, to);
    for (let at = 0; at < to - from; at += 1) if (!sent.delete(idText(own, at))) ours += 1;
    theirs.push(...sent);
  };
  const out = respond(set, message, { maxBytes, compare });
  return { reply: out.length === 1 ? undefined : out.message(), theirs, ours };
}

/** A range of items by index, and its upper bound. */
interface ItemRange {
  readonly from: number;
  readonly to: number;
  readonly upper: Bound;
}

interface Role {
  readonly maxBytes: number;
  /** Initiator only: called with the responder's ids in a range. The responder sends its ids instead. */
  readonly compare: ((ids: Uint8Array, items: ItemRange) => void) | undefined;
}

function respond(set: ItemSet, message: Uint8Array, { maxBytes, compare }: Role): MessageWriter {
  const out = new MessageWriter();
  const budgetBytes = maxBytes - MARGIN_BYTES;
  let from = 0;
  let before = BEGIN;
  let isSkipping = false;
  for (const range of parseRanges(message)) {
    const begun = out.length;
    let items: ItemRange = { from, to: set.lowerBound(range.upper, from), upper: range.upper };
    const isSettled = settle(set, range, items, compare);
    if (!isSettled) {
      if (isSkipping) out.skip(before);
      items = writeRange(set, range, items, { out, roomBytes: budgetBytes - begun });
    }
    isSkipping = isSettled;
    if (out.length > budgetBytes) {
      // The remainder is sent as one range and resolved in later messages.
      if (range.kind === "fingerprint") out.cutTo(begun);
      out.fingerprint(END, set.fingerprint(items.to, set.size));
      break;
    }
    from = items.to;
    before = range.upper;
  }
  return out;
}

/** @returns whether the range is resolved */
function settle(set: ItemSet, range: Range, items: ItemRange, compare: Role["compare"]): boolean {
  if (range.kind === "skip") return true;
  if (range.kind === "fingerprint") return isSame(range.fingerprint, set.fingerprint(items.from, items.to));
  compare?.(range.ids, items);
  return compare !== undefined;
}

interface Output {
  readonly out: MessageWriter;
  readonly roomBytes: number;
}

/** @returns the part of the range that was written; id lists are cut to the available space */
function writeRange(set: ItemSet, { kind }: Range, items: ItemRange, { out, roomBytes }: Output): ItemRange {
  if (kind === "fingerprint") {
    split(set, items, out);
    return items;
  }
  const sent = fitting(set, items, roomBytes);
  out.ids(sent.upper, set.ids(sent.from, sent.to));
  return sent;
}

/** As many items of the range as fit, plus one. */
function fitting(set: ItemSet, items: ItemRange, roomBytes: number): ItemRange {
  const maxItems = Math.max(0, Math.floor(roomBytes / ID_BYTES) + 1);
  if (items.to - items.from <= maxItems) return items;
  const to = items.from + maxItems;
  return { from: items.from, to, upper: set.boundAt(to) };
}

function split(set: ItemSet, { from, to, upper }: ItemRange, out: MessageWriter): void {
  const size = to - from;
  if (size < PARTS * 2) {
    out.ids(upper, set.ids(from, to));
    return;
  }
  for (let part = 0, begin = from; part < PARTS; part += 1) {
    const end = begin + Math.floor(size / PARTS) + (part < size % PARTS ? 1 : 0);
    out.fingerprint(end === to ? upper : set.boundBefore(end), set.fingerprint(begin, end));
    begin = end;
  }
}

function isSame(one: Uint8Array, other: Uint8Array): boolean {
  return Buffer.compare(one, other) === 0;
}
