/** Counts the captures that a change would hide or show, and the revisits that would lose their content. */
import { type AccessScope, hiddenRangesOf, isVisible } from "../archive/catalog/access.ts";
import type { CaptureIndex } from "../archive/catalog/capture-index.ts";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import { digestKey } from "../archive/warc/digest.ts";
import type { FileSource } from "../archive/warc/index.ts";
import { ALL_TIMES } from "../archive/withdrawals/hidden-captures.ts";
import { type Gain, type Loss, summaryOf, variantsOf } from "../archive/withdrawals/hidden-preview.ts";
import { withContent } from "../archive/withdrawals/same-content.ts";
import { anySignal } from "../platform/lifecycle/any-signal.ts";
import { losesOriginal } from "./raw-capture.ts";

export interface LossDeps {
  readonly captures: Pick<CaptureIndex, "scan" | "read">;
  readonly open: (hash: string) => Promise<FileSource>;
  /** For each of the two counts. */
  readonly limitMs?: number | undefined;
}

/** What is shown now, and either what will be shown or the hash of the file that will be gone. */
export interface Change {
  readonly before: AccessScope;
  readonly after: AccessScope | string;
}

type Batches = AsyncIterable<readonly StoredCapture[]>;

const LIMIT_MS = 3_000;
const BATCH = 1_000;

export async function previewLoss(deps: LossDeps, change: Change, signal: AbortSignal): Promise<Loss> {
  const { before, after } = change;
  const isLost = (capture: StoredCapture): boolean =>
    typeof after === "string" ? capture.hash === after : !isVisible(after, capture);
  const [digests, keys] = [new Set<string>(), new Set<string>()];
  const hidden = new Count(deps, signal);
  const summary = await summaryOf(
    hidden.matching(candidatesFor(deps, change, hidden.signal), (capture) => {
      if (!isVisible(before, capture) || !isLost(capture)) return false;
      if (capture.type === "revisit") return true;
      digests.add(digestKey(capture.digest));
      keys.add(capture.urlkey);
      return true;
    }),
  );

  const later = new Count(deps, signal);
  const mayDepend = (revisit: StoredCapture): boolean => isVisible(before, revisit) && !isLost(revisit);
  let revisits = 0;
  const contents = { collection: before.name, digests, urlkeys: keys, isAnyType: false };
  for await (const revisit of later.matching(withContent(deps.captures, contents, later.signal), mayDepend)) {
    const loses = await losesOriginal(deps, before, { revisit, isLost }, later.signal).catch(later.cut);
    if (loses === true) revisits += 1;
  }
  const isCut = summary.isCut || hidden.isCut;
  return { ...summary, isCut, revisits, areRevisitsCut: isCut || later.isCut };
}

/** What a change shows is what its reversal would hide. @param before - `undefined`: nothing is shown now */
export async function previewGain(
  deps: LossDeps,
  before: AccessScope | undefined,
  after: AccessScope,
  signal: AbortSignal,
): Promise<Gain> {
  const now = before ?? { name: after.name, cutoff: ALL_TIMES.timeFrom };
  const count = new Count(deps, signal);
  const candidates = candidatesFor(deps, { before: after, after: now }, count.signal);
  const { captures, isCut } = await summaryOf(
    count.matching(candidates, (capture) => isVisible(after, capture) && !isVisible(now, capture)),
  );
  return { captures, isCut: isCut || count.isCut };
}

/** One count with its time limit. */
class Count {
  readonly signal: AbortSignal;
  isCut = false;
  readonly #caller: AbortSignal;

  constructor({ limitMs = LIMIT_MS }: LossDeps, caller: AbortSignal) {
    this.#caller = caller;
    this.signal = anySignal([caller, AbortSignal.timeout(limitMs)]);
  }

  /** Something was not counted, because the time is up or a file cannot be read. */
  readonly cut = (): undefined => {
    this.#caller.throwIfAborted();
    this.isCut = true;
  };

  /** Yields each capture once, even if the batches overlap. */
  async *matching(batches: Batches, matches: (capture: StoredCapture) => boolean): AsyncGenerator<StoredCapture, void> {
    const seen = new Set<string>();
    try {
      for await (const batch of batches) {
        for (const capture of batch.filter(matches)) {
          this.signal.throwIfAborted();
          const id = `${capture.hash} ${capture.place.offset} ${capture.place.skip}`;
          if (!seen.has(id)) yield capture;
          seen.add(id);
        }
      }
    } catch (error) {
      if (!this.signal.aborted) throw error;
      this.cut();
    }
  }
}

async function* candidatesFor({ captures }: LossDeps, { before, after }: Change, signal: AbortSignal): Batches {
  const collection = before.name;
  if (typeof after !== "string") {
    // The ranges of withdrawn pages can be very many, and are the same objects on both sides.
    const [former, next] = [new Set(hiddenRangesOf(before)), new Set(hiddenRangesOf(after))];
    const unchanged = new Set([...former].filter((range) => !next.has(range)).map((range) => JSON.stringify(range)));
    const ranges = [...next].filter((one) => !former.has(one) && !unchanged.has(JSON.stringify(one)));
    for (const range of [...ranges, ...(await variantsOf(captures, { collection, ranges }, signal))])
      yield* captures.scan(collection, { ...range, descending: false }, signal);
    return;
  }
  const file = await captures.read("blob", { collection, hash: after }, signal);
  for (let skip = 0; file !== undefined && skip < file.captures; skip += BATCH)
    yield await captures.read("blobCaptures", { sequence: file.sequence, skip, limit: BATCH }, signal);
}
