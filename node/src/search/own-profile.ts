/**
 * Serves a summary of this node's contents to peers. Building it may read the whole index, so it is rebuilt only after a
 * change, and infrequently. A change of the access rules takes effect at once.
 */
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import type { ProfileDocument } from "../archive/archive.ts";
import { unlessAborted } from "../platform/lifecycle/unless-aborted.ts";
import type { CollectionScope } from "./query/index-query.ts";
import type { FullTextIndex } from "./query/reader-pool.ts";

/** A summary is served for this long before it is checked against the index. */
const MIN_TTL_MS = 30_000;
/** It is also served for this multiple of its build time, so that it costs at most 1% of a thread. */
const TTL_PER_BUILD_TIME = 100;
/** The lowest digits of a timestamp: minutes and seconds. */
const HOUR = 10_000;

interface BuiltProfile {
  readonly epoch: string;
  /** The rules under which it was built. */
  readonly scopes: readonly CollectionScope[];
  readonly document: ProfileDocument;
  readonly untilMs: number;
}

export class OwnProfile {
  readonly #index: Pick<FullTextIndex, "profile">;
  readonly #monotonicMs: () => number;
  /** By the names of the collections that the caller may read. */
  readonly #built = new Map<string, BuiltProfile>();
  readonly #building = new Map<string, Promise<BuiltProfile>>();

  constructor(index: Pick<FullTextIndex, "profile">, monotonicMs: () => number) {
    this.#index = index;
    this.#monotonicMs = monotonicMs;
  }

  /** @throws whatever the index throws, or the signal's reason */
  async of(scopes: readonly CollectionScope[], signal: AbortSignal): Promise<ProfileDocument> {
    const key = JSON.stringify(scopes.map(({ name }) => name));
    const rules = scopes.map(toTheHour);
    const isUsable = (profile: BuiltProfile): boolean => isDeepStrictEqual(profile.scopes, rules);
    const built = this.#built.get(key);
    if (built !== undefined && this.#monotonicMs() < built.untilMs && isUsable(built)) return built.document;
    for (;;) {
      // Concurrent callers wait for the same summary, unless the rules have changed since its build began.
      const fresh = await unlessAborted(this.#building.get(key) ?? this.#startBuild(key, rules), signal);
      if (isUsable(fresh)) return fresh.document;
    }
  }

  /**
   * The summary is cached even if all callers have left. Otherwise callers that disconnect could force constant
   * rebuilds.
   */
  #startBuild(key: string, scopes: readonly CollectionScope[]): Promise<BuiltProfile> {
    const building = this.#build(scopes, this.#built.get(key))
      .then((fresh) => {
        this.#built.set(key, fresh);
        return fresh;
      })
      .finally(() => this.#building.delete(key));
    this.#building.set(key, building);
    return building;
  }

  async #build(scopes: readonly CollectionScope[], before: BuiltProfile | undefined): Promise<BuiltProfile> {
    const startedMs = this.#monotonicMs();
    const { epoch, profile } = await this.#index.profile(scopes, before?.epoch, new AbortController().signal);
    const nowMs = this.#monotonicMs();
    const untilMs = nowMs + Math.max(MIN_TTL_MS, TTL_PER_BUILD_TIME * (nowMs - startedMs));
    if (profile === undefined && before !== undefined) return { ...before, epoch, scopes, untilMs };
    const text = JSON.stringify(profile);
    return { epoch, scopes, document: { text, etag: createHash("sha256").update(text).digest("hex") }, untilMs };
  }
}

/** An embargo cutoff moves every second. Rounded down, it reveals nothing early and changes the summary only hourly. */
export function toTheHour({ cutoff, ...scope }: CollectionScope): CollectionScope {
  return { ...scope, cutoff: cutoff === undefined ? undefined : Math.floor(cutoff / HOUR) * HOUR };
}
