/**
 * Decides whether a peer's cursor into the change feed is still valid. A data folder that is put back to an older copy
 * assigns the same sequence numbers again, to other files, and nothing in the folder shows that. So every run of the
 * node has its own epoch, and the folder records at which sequence number each earlier run ended, like the timelines of
 * PostgreSQL. A cursor from a run that the folder does not know, or from beyond its end, is rejected.
 *
 * The feed omits damaged files, so the epoch also depends on which files these are.
 */
import { createHash, randomBytes } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";

const HistorySchema = Type.Object({
  /** The epoch of the catalog, which changes when it is rebuilt. */
  catalog: Type.String(),
  /** The run that wrote the file. */
  current: Type.String(),
  /** Earlier runs, newest first. */
  ended: Type.Array(Type.Object({ run: Type.String(), lastSequence: Type.Integer() })),
});
type History = Static<typeof HistorySchema>;

export interface CatalogPosition {
  readonly epoch: string;
  /** The highest sequence number ever assigned. */
  readonly lastSequence: number;
}

/** A peer with an older cursor compares the collections. */
const MAX_RUNS = 32;
const EPOCH_CHARS = 32;

const randomId = (): string => randomBytes(EPOCH_CHARS / 2).toString("hex");

export class FeedEpochs {
  readonly #file: string;
  readonly #run = randomId();
  /** Keeps an epoch from confirming the hash of a damaged file in a private collection. */
  readonly #salt = randomId();
  readonly #digests = new WeakMap<ReadonlySet<string>, string>();
  #ended: History["ended"] = [];

  constructor(file: string) {
    this.#file = file;
  }

  /**
   * Call before anything is added to the catalog.
   *
   * @throws the system's error; cursors of this run are then rejected after the next start
   */
  async begin({ epoch, lastSequence }: CatalogPosition): Promise<void> {
    const stored = parseHistory(await readIfExists(this.#file));
    // Earlier versions used the epoch of the catalog in their cursors.
    const before = stored?.catalog === epoch ? stored : { current: epoch, ended: [] };
    this.#ended = [{ run: before.current, lastSequence }, ...before.ended]
      .map((ended) => ({ run: ended.run, lastSequence: Math.min(lastSequence, ended.lastSequence) }))
      .slice(0, MAX_RUNS);
    const history: History = { catalog: epoch, current: this.#run, ended: this.#ended };
    await writeDurably(this.#file, `${JSON.stringify(history)}\n`);
  }

  /** @param omitted - hashes of the files that the feed leaves out */
  current(omitted: ReadonlySet<string>): string {
    if (omitted.size === 0) return this.#run;
    const known = this.#digests.get(omitted);
    if (known !== undefined) return known;
    const digest = createHash("sha256").update(this.#salt);
    for (const hash of omitted) digest.update(hash);
    const epoch = digest.digest("hex").slice(0, EPOCH_CHARS);
    this.#digests.set(omitted, epoch);
    return epoch;
  }

  /** Whether the feed up to the cursor is still what its owner has read. */
  continues(cursor: { readonly epoch: string; readonly seq: number }, omitted: ReadonlySet<string>): boolean {
    if (cursor.epoch === this.current(omitted)) return true;
    if (omitted.size > 0) return false;
    return this.#ended.some(({ run, lastSequence }) => run === cursor.epoch && cursor.seq <= lastSequence);
  }
}

function parseHistory(text: string | undefined): History | undefined {
  try {
    const value: unknown = JSON.parse(text ?? "null");
    return Value.Check(HistorySchema, value) ? value : undefined;
  } catch {
    return undefined;
  }
}
