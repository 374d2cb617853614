/** The changes of sources that wait for the holder's consent, and the decisions of its administrators. */
import { hash } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { type CopySource, restricts, type SourceName, sourceKey } from "../../../archive/copies/copy-sources.ts";
import type { PendingConsent } from "../../../contract/reports/mirror-status.ts";
import { MirrorError } from "../../mirrors/follow/errors.ts";
import type { SourceFollower } from "./source-follower.ts";
import type { Waiting, WithheldFiles } from "./withheld-files.ts";

export type SourceChange = Extract<PendingConsent, { readonly kind: "deletions" | "opening" }>;

export interface SourceStatus extends CopySource {
  readonly pending: readonly SourceChange[];
  readonly declinedChanges: readonly SourceChange[];
}

export interface SourceConsentsParts {
  readonly archive: Pick<ArchiveServices, "collectionList" | "history" | "policyCopies">;
  readonly follower: Pick<SourceFollower, "queue" | "count" | "waitingOf">;
  readonly files: Pick<WithheldFiles, "reopen" | "toDelete">;
}

const OPEN = { embargoSeconds: 0, exclude: [] };

export class SourceConsents {
  readonly #parts: SourceConsentsParts;

  constructor(parts: SourceConsentsParts) {
    this.#parts = parts;
  }

  /** The sources of which the archive's own collections have files. It reads only what is known already. */
  list(): readonly SourceStatus[] {
    const { archive, follower } = this.#parts;
    const sources = archive.collectionList.own().flatMap(({ name }) => archive.policyCopies.sources.in(name));
    return sources.flatMap((one) => {
      const isDeclined = ({ id }: SourceChange) => String(one.declined?.includes(id) === true);
      const changes = changesOf(one, follower.waitingOf(one));
      const { false: pending = [], true: declinedChanges = [] } = Object.groupBy(changes, isDeclined);
      return one.isShown || changes.length > 0 ? { ...one, pending, declinedChanges } : [];
    });
  }

  /** The hashes of the files that the consent to a deletion erases. */
  toDelete(name: SourceName, signal: AbortSignal): Promise<readonly string[]> {
    return this.#parts.files.toDelete(name, signal);
  }

  /** @throws {MirrorError} `CONSENT_OUTDATED`; {@link StorageError} */
  async accept(name: SourceName, id: string, author: string, signal: AbortSignal): Promise<SourceChange> {
    const { archive, follower, files } = this.#parts;
    using _turn = await follower.queue.turn(sourceKey(name), signal);
    const change = await this.#current(name, id, signal);
    if (change.kind === "deletions") {
      for (const file of await files.toDelete(name, signal))
        await archive.history.discard({ collection: name.collection, hash: file }, "trash");
    } else {
      // First, so that the collection is limited before it shows restricted copies again.
      await archive.policyCopies.sources.update(name, (terms) => {
        if (terms?.isOpening !== true) return terms && { ...terms, isShown: true };
        const { isOpening: _isOpening, ...rest } = terms;
        return { ...rest, isRestricted: false, isShown: true };
      });
      await files.reopen(name, author, signal);
    }
    await follower.count(name, signal);
    return change;
  }

  /** Consent remains possible. @throws as `accept` */
  async decline(name: SourceName, id: string, signal: AbortSignal): Promise<SourceChange> {
    const { archive, follower } = this.#parts;
    using _turn = await follower.queue.turn(sourceKey(name), signal);
    const change = await this.#current(name, id, signal);
    await archive.policyCopies.sources.update(name, (terms) => {
      const ids = terms && changesOf({ ...name, ...terms }, follower.waitingOf(name)).map((one) => one.id);
      return terms && { ...terms, declined: (ids ?? []).filter((one) => one === id || terms.declined?.includes(one)) };
    });
    return change;
  }

  /** Lifts the source's level and its list of partners, or applies them again. Its takedowns stay. @throws {StorageError} */
  async overrule(name: SourceName, isOverruled: boolean): Promise<void> {
    const { archive, follower } = this.#parts;
    await archive.policyCopies.sources.update(name, (terms) => terms && { ...terms, isOverruled });
    follower.queue.schedule(sourceKey(name));
  }

  async #current(name: SourceName, id: string, signal: AbortSignal): Promise<SourceChange> {
    const { archive, follower } = this.#parts;
    const terms = archive.policyCopies.sources.get(name);
    const changes = terms === undefined ? [] : changesOf({ ...name, ...terms }, await follower.count(name, signal));
    const change = changes.find((one) => one.id === id);
    if (change === undefined) throw new MirrorError("CONSENT_OUTDATED", { name: name.collection });
    return change;
  }
}

function changesOf(source: CopySource, waiting: Waiting | undefined): readonly SourceChange[] {
  if (waiting === undefined) return [];
  const { deletions, reopenings } = waiting;
  const idOf = (...parts: unknown[]) => hash("sha256", JSON.stringify([sourceKey(source), ...parts])).slice(0, 16);
  const changes: SourceChange[] = [];
  if (deletions.files > 0) {
    const { files, bytes, examples, digest } = deletions;
    const summary = `deleting withheld files (${files})`;
    changes.push({ kind: "deletions", id: idOf("deletions", digest), summary, files, bytes, examples });
  }
  const { pages, files, examples, digest } = reopenings;
  const widens = source.isOpening === true && restricts(source);
  if (pages + files > 0 || (widens && source.isShown)) {
    const from = { ...OPEN, access: restricts(source) ? "Federation" : "Public" } as const;
    const to = widens ? ({ ...OPEN, access: "Public" } as const) : from;
    const summary = `showing more (pages: ${pages}, files: ${files}${widens ? ", all copies public" : ""})`;
    changes.push({ kind: "opening", id: idOf("opening", digest, widens), summary, from, to, pages, files, examples });
  }
  return changes;
}
