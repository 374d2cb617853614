/**
 * The cache of rewritten and compressed bodies. It is asked only for a capture that was just chosen for a reader, so
 * restrictions need no invalidation.
 */
import { hash } from "node:crypto";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import { BusyCache } from "../platform/limits/busy-cache.ts";
import { type CodedBody, isShared, lengthOf } from "./compression.ts";
import type { BodyToRewrite, RewrittenBody } from "./rewriting/rewrite.ts";

const CACHE_BYTES = 32 * 1024 ** 2;
/** The objects of a cached body: its buffer, and the views of that. */
const BODY_OVERHEAD_BYTES = 500;

export type ShownBody = CodedBody & Partial<RewrittenBody>;
/** All that decides the result, apart from the body. */
type Task = Partial<Omit<BodyToRewrite, "bytes">>;

/** `undefined` for the capture of another archive, which chooses its ids. Only {@link contentOfBytes} identifies that. */
export function contentOfRecord({ contentId, fileVersion, heldBy }: RawCapture): string | undefined {
  return contentId === undefined || heldBy !== undefined ? undefined : `record ${contentId} ${fileVersion}`;
}

export function contentOfBytes(bytes: Uint8Array): string {
  return hash("sha256", bytes, "base64");
}

export class ShownBodies {
  readonly #cache: BusyCache<ShownBody>;

  constructor(idleMs: number) {
    this.#cache = new BusyCache(CACHE_BYTES, idleMs);
  }

  get(content: string, task: Task): ShownBody | undefined {
    const key = keyWithoutTime(content, task);
    return this.#cache.get(key) ?? this.#cache.get(key + timeOf(task));
  }

  set(content: string, task: Task, body: ShownBody): void {
    const key = keyWithoutTime(content, task) + (body.hasRequestedTime === true ? timeOf(task) : "");
    const ownBytes = lengthOf(body.parts.filter((part) => !isShared(part)));
    this.#cache.set(key, body, ownBytes + BODY_OVERHEAD_BYTES + (body.contentType?.length ?? 0));
  }

  clear(): void {
    this.#cache.clear();
  }
}

function keyWithoutTime(content: string, { requested, site, texts, ...task }: Task): string {
  return JSON.stringify([content, task, texts?.digest, requested?.url, site && { ...site, timestamp: undefined }]);
}

function timeOf({ requested, site }: Task): string {
  return ` ${requested?.timestamp} ${site?.timestamp}`;
}
