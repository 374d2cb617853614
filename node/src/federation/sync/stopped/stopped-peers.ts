/**
 * Knows which trusted peers the restrictions of this archive keep from copying a collection. A peer says so in a notice.
 * Released nodes send none, so a peer also counts for a week after it last read the list of files.
 */

import Type from "typebox";
import Value from "typebox/value";
import type { AccessPolicy } from "../../../archive/access.ts";
import type { Caller } from "../../../archive/caller.ts";
import { isRestricted } from "../../../contract/collections/collection-rules.ts";
import type { StoppedPeer } from "../../../contract/reports/federation-reports.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { STOP_NOTICE } from "../../../protocol/sync-messages.ts";

export interface StoppedPeersParts {
  readonly file: string;
  readonly access: Pick<AccessPolicy, "isReadable" | "allOffered" | "isCopyable">;
  readonly collections: () => readonly CollectionConfig[];
  readonly isTrusted: (peer: string) => boolean;
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly logger: Pick<Logger, "warn">;
}

const REMEMBER_MS = 7 * DAY_MS;
const MAX_REPORTED = 256;
const FileSchema = Type.Array(Type.Object({ peer: Type.String(), collection: Type.String(), atMs: Type.Number() }));

export class StoppedPeers {
  readonly #parts: StoppedPeersParts;
  /** When a peer last read the list of a collection, accurate to a day. */
  readonly #readers = new Map<string, StoppedPeer & { readonly atMs: number }>();
  /** By node id. */
  readonly #notices = new Map<string, { readonly collections: readonly string[]; readonly atMs: number }>();
  #saved: Promise<void> = Promise.resolve();

  constructor(parts: StoppedPeersParts) {
    this.#parts = parts;
  }

  /** Reads the file. An unreadable one is ignored. */
  async load(): Promise<void> {
    const stored: unknown = await readIfExists(this.#parts.file)
      .then((text) => JSON.parse(text?.toString() ?? "[]") as unknown)
      .catch(() => undefined);
    if (Value.Check(FileSchema, stored)) for (const one of stored) this.#readers.set(keyOf(one), one);
  }

  /** Resolves when the file has been written. */
  saved(): Promise<void> {
    return this.#saved;
  }

  /** Records that the caller was given the list of a collection. */
  readonly listed = (caller: Caller, collection: string): void => {
    if (caller.kind !== "peer" || !caller.isTrusted) return;
    const reader = { peer: caller.nodeId, collection, atMs: this.#parts.nowMs() };
    if (reader.atMs - (this.#readers.get(keyOf(reader))?.atMs ?? Number.NEGATIVE_INFINITY) < DAY_MS) return;
    this.#readers.set(keyOf(reader), reader);
    this.#save();
  };

  /** Replaces the caller's notice. */
  readonly notified = (caller: Caller, collections: readonly string[]): void => {
    if (caller.kind !== "peer" || !caller.isTrusted) return;
    const peer = caller.nodeId;
    const ended = (this.#notices.get(peer)?.collections ?? []).filter((name) => !collections.includes(name));
    this.#notices.set(peer, { collections, atMs: this.#parts.nowMs() });
    if (ended.filter((collection) => this.#readers.delete(keyOf({ peer, collection }))).length > 0) this.#save();
    for (const collection of collections) if (this.#hasRead({ peer, collection })) this.listed(caller, collection);
  };

  /** The collections that the caller's policies may not copy, without those whose existence is a secret to it. */
  readonly withheldFrom = (caller: Caller): readonly string[] => {
    const { access, collections } = this.#parts;
    const offered = new Set(access.allOffered(caller).map(({ name }) => name));
    const isKnown = (collection: string) =>
      access.isReadable(caller, collection) ||
      access.isCopyable(caller, collection) ||
      (caller.kind === "peer" && caller.isTrusted && this.#hasRead({ peer: caller.nodeId, collection }));
    return collections()
      .filter(({ name, mirror }) => mirror === undefined && !offered.has(name) && isKnown(name))
      .map(({ name }) => name);
  };

  /** In a stable order. */
  all(): readonly StoppedPeer[] {
    const { access, collections, isTrusted, nowMs } = this.#parts;
    const own = collections().filter((one) => one.mirror === undefined && isRestricted(one));
    const restricted = new Set(own.map(({ name }) => name));
    const notified = [...this.#notices]
      .filter(([, { atMs }]) => nowMs() - atMs < STOP_NOTICE.validMs)
      .flatMap(([peer, notice]) => notice.collections.map((collection) => ({ peer, collection })));
    const refused = [...this.#readers.values()].filter(
      (one) =>
        this.#hasRead(one) && !access.isCopyable({ kind: "peer", nodeId: one.peer, isTrusted: true }, one.collection),
    );
    const stopped = [...notified, ...refused].filter((one) => restricted.has(one.collection) && isTrusted(one.peer));
    return [...new Map(stopped.map(({ peer, collection }) => [keyOf({ peer, collection }), { peer, collection }]))]
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .slice(0, MAX_REPORTED)
      .map(([, one]) => one);
  }

  #hasRead(reader: StoppedPeer): boolean {
    const atMs = this.#readers.get(keyOf(reader))?.atMs;
    return atMs !== undefined && this.#parts.nowMs() - atMs < REMEMBER_MS;
  }

  #save(): void {
    const { file, logger } = this.#parts;
    for (const [key, reader] of this.#readers) if (!this.#hasRead(reader)) this.#readers.delete(key);
    this.#saved = writeDurably(file, JSON.stringify([...this.#readers.values()])).catch((error: unknown) =>
      logger.warn({ err: error }, "could not save which peers copy from this archive"),
    );
  }
}

function keyOf({ peer, collection }: StoppedPeer): string {
  return `${collection}/${peer}`;
}
