/**
 * Decides which of some revisits are hollow, and notes on which other URL keys that depends. Damaged files are reported
 * elsewhere.
 */
import { withPlainKey } from "../../archive/captures/tracking-parameters.ts";
import { type AccessScope, isVisible, keysOf } from "../../archive/catalog/access.ts";
import type { CaptureReader, StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { digestKey } from "../../archive/warc/digest.ts";
import { ALL_TIMES } from "../../archive/withdrawals/hidden-captures.ts";
import { isRedirect } from "../../model/captures/is-redirect.ts";
import { nearest } from "../nearest.ts";
import { EMPTY_DIGEST, originalLookUp, sameBytes } from "../raw-capture.ts";
import { unlessDamaged } from "../record-copy.ts";
import type { RevisitParts } from "../usable-originals.ts";

type Parts = Pick<RevisitParts, "index" | "integrity">;

/** In place of the keys on which a revisit depends, if its record could not be read. No URL has this key. */
export const UNREAD = " unread";

/** Remembers what it has looked up, so use it for one batch only. */
export class RevisitCheck {
  readonly hollow: StoredCapture[] = [];
  /** For each key with a hollow revisit, the time of its latest visible capture. */
  readonly latest = new Map<string, string | undefined>();
  /** For the key of a revisit: the keys in which its original was sought, and those by which a capture on the way is hidden. */
  readonly dependencies = new Map<string, Set<string>>();
  /** By key and digest, the time of a visible original. */
  readonly #originals = new Map<string, string>();
  readonly #parts: Parts;
  readonly #scope: AccessScope;
  readonly #signal: AbortSignal;

  constructor(parts: Parts, scope: AccessScope, signal: AbortSignal) {
    this.#parts = parts;
    this.#scope = scope;
    this.#signal = signal;
  }

  async add(revisits: readonly StoredCapture[]): Promise<void> {
    for (const revisit of revisits) {
      if (!(await this.#isHollow(revisit))) continue;
      this.hollow.push(revisit);
      await this.findLatest(revisit.urlkey);
    }
  }

  async findLatest(urlkey: string): Promise<void> {
    if (this.latest.has(urlkey)) return;
    const last = { urlkey, at: ALL_TIMES.timeTo, fits: () => true, onlyBefore: true };
    this.latest.set(urlkey, (await nearest(this.#readerFor(urlkey), this.#scope, last, this.#signal))?.timestamp);
  }

  async #isHollow(revisit: StoredCapture): Promise<boolean> {
    const needsNoContent = isRedirect(revisit) && revisit.redirect !== undefined;
    if (needsNoContent || revisit.original !== undefined) return false;
    this.#depend(revisit.urlkey, hidingKeysOf(revisit));
    if (!isVisible(this.#scope, revisit) || (await this.#repeatsOwnUrl(revisit))) return false;
    const lookUp = await unlessDamaged(originalLookUp(this.#parts.integrity.open, revisit, this.#signal));
    if (lookUp === undefined) this.#depend(revisit.urlkey, [UNREAD]);
    const reader = this.#readerFor(revisit.urlkey);
    return lookUp !== undefined && (await lookUp(reader, this.#scope, () => false)) === undefined;
  }

  /** Most revisits do. The catalog finds such an original by its digest, so the revisit's WARC record need not be read. */
  async #repeatsOwnUrl(revisit: StoredCapture): Promise<boolean> {
    const { urlkey, timestamp: at } = revisit;
    const digest = digestKey(revisit.digest);
    if (digest === EMPTY_DIGEST) return false;
    const known = this.#originals.get(`${urlkey} ${digest}`);
    if (known !== undefined && known <= at) return true;
    const own = { urlkey, at, fits: sameBytes(revisit), onlyBefore: true };
    const found = await nearest(this.#readerFor(urlkey), this.#scope, own, this.#signal);
    if (found !== undefined) this.#originals.set(`${urlkey} ${digest}`, found.timestamp);
    return found !== undefined;
  }

  #readerFor(urlkey: string): CaptureReader {
    const { index } = this.#parts;
    const depend = (keys: readonly string[]): void => this.#depend(urlkey, keys);
    return {
      async *scan(collection, range, signal) {
        depend([range.keyFrom]);
        for await (const batch of index.scan(collection, range, signal)) {
          depend(batch.flatMap(hidingKeysOf));
          yield batch;
        }
      },
    };
  }

  #depend(urlkey: string, keys: readonly string[]): void {
    for (const key of keys)
      if (key !== urlkey) this.dependencies.set(urlkey, (this.dependencies.get(urlkey) ?? new Set<string>()).add(key));
  }
}

/** All keys that `isVisible` consults. */
function hidingKeysOf(capture: StoredCapture): readonly string[] {
  const { pages = [] } = capture;
  const ofPages = pages === "unknown" ? [] : pages.map(({ urlkey }) => urlkey);
  return [...keysOf(capture), ...ofPages].flatMap(withPlainKey);
}
