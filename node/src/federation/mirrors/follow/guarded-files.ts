/**
 * Remembers the files that another collection restricts, and that a mirror may copy only because its owner restricts them
 * too. An opening of that mirror names them, and is not accepted in advance.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import { type ExposureSources, exposedByOpening } from "../../sync/policies/exposed-files.ts";
import type { CollectionLoop } from "../loop/collection-loop.ts";
import { type Backlog, Tally } from "./consent.ts";

interface GuardedParts {
  readonly services: ExposureSources & Pick<ArchiveServices, "blobs">;
  readonly loop: CollectionLoop;
}

/** The key is the mirror and the hash of the file. */
const GUARDED = "mirror-guarded-file";
const PAGE = 1_000;
/** A count reads the whole list, so the files that are added within this time share one. */
const BATCH_MS = 1_000;

const editOf = (name: string, hash: string, value: true | null): NewEdit => ({
  kind: GUARDED,
  key: `${name}/${hash}`,
  value,
  collection: name,
  author: "",
});

/** Callers hold the mirror's turn, except for `add`. */
export class GuardedFiles {
  readonly #parts: GuardedParts;
  /** By mirror: the last count, and what it depends on. */
  readonly #counted = new Map<string, { inputs: string; hashes: readonly string[]; backlog: Backlog }>();
  readonly #changed = new Set<string>();

  constructor(parts: GuardedParts) {
    this.#parts = parts;
  }

  /** Call it before the files are copied. @throws {StorageError} */
  async add(name: string, hashes: readonly string[]): Promise<void> {
    const { services, loop } = this.#parts;
    const added: NewEdit[] = [];
    for (const edit of hashes.map((hash) => editOf(name, hash, true)))
      if ((await services.edits.get(GUARDED, edit.key)) === undefined) added.push(edit);
    if (added.length === 0) return;
    await services.edits.write(...added);
    this.#changed.add(name);
    loop.queue.add(name, BATCH_MS);
  }

  /** For a file that enters the mirror without the check before a transfer. @throws {StorageError} */
  async addIfRestricted(name: string, hash: string, signal: AbortSignal): Promise<void> {
    const { services } = this.#parts;
    const known = await services.history.everywhere([hash], signal);
    await this.add(name, [...(await exposedByOpening(services, name, known, signal)).keys()]);
  }

  /** Those that still belong to the mirror, and are still restricted elsewhere. */
  async count(name: string, signal: AbortSignal): Promise<Backlog> {
    const { blobs, collectionList, withdrawnPages, mirrorStates } = this.#parts.services;
    if (this.#changed.delete(name)) this.#counted.delete(name);
    const inputs = [collectionList.digest, withdrawnPages.digest, mirrorStates.all.get(name)?.feedHead].join();
    const last = this.#counted.get(name);
    if (last?.inputs === inputs) return last.backlog;
    const [tally, hashes] = [new Tally(), [] as string[]];
    for await (const [hash, source] of this.#restricted(name, signal)) {
      const file = tally.needsExample ? await blobs.blob(name, hash, signal) : undefined;
      tally.add("files", hash, `${file?.filename ?? hash} (${source})`, 0);
      hashes.push(hash);
    }
    const backlog = tally.result();
    this.#counted.set(name, { inputs, hashes, backlog });
    return backlog;
  }

  /** The holder has accepted an opening that named the files of the last count. */
  async release(name: string): Promise<void> {
    const { hashes = [] } = this.#counted.get(name) ?? {};
    this.#counted.delete(name);
    for (let at = 0; at < hashes.length; at += PAGE)
      await this.#parts.services.edits.write(...hashes.slice(at, at + PAGE).map((hash) => editOf(name, hash, null)));
  }

  async *#restricted(name: string, signal: AbortSignal): AsyncGenerator<readonly [string, string], void> {
    const { services } = this.#parts;
    const query = { kind: GUARDED, prefix: `${name}/`, limit: PAGE };
    let after: string | undefined;
    do {
      const edits = await services.edits.list({ ...query, after }, signal);
      const hashes = edits.map(({ key }) => key.slice(query.prefix.length));
      const known = await services.history.everywhere(hashes, signal);
      const gone = new Set(known.flatMap((one) => (one.collection === name && one.hiddenBy ? one.hash : [])));
      const present = known.filter(({ hash }) => !gone.has(hash));
      yield* await exposedByOpening(services, name, present, signal);
      after = edits[PAGE - 1]?.key;
    } while (after !== undefined);
  }
}
