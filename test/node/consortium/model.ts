/**
 * What the manual promises about the archives of a consortium, written without any code of the node. Pure.
 *
 * Each archive has two collections. Policies copy `news` between all archives. Each `own` is created in the browser and
 * is not copied, but may hold the same file as another collection.
 *
 * Once a source has restricted a file, its copies may be hidden. When they must be is the subject of `test/node/copies`.
 */
import { type Access, COLLECTIONS, type Collection, LEVELS, type Place, type Step } from "./steps.ts";

export type Audience = "public" | "staff";
/** Each file has two pages. Only the first one is ever withdrawn. */
export const PAGES = [0, 1] as const;

export interface Page {
  readonly file: number;
  readonly page: number;
}

/** Sets of file numbers. */
interface CollectionState {
  access: Access;
  /** Acknowledged, or seen to be held. */
  readonly mustHold: Set<number>;
  /** The files that could have arrived by now without breaking a rule. */
  readonly mayHold: Set<number>;
  /** Uploaded, so that no source decides on them. */
  readonly collected: Set<number>;
  readonly withdrawn: Set<number>;
  readonly withWithdrawnPage: Set<number>;
}

interface ArchiveState extends Readonly<Record<Collection, CollectionState>> {
  readonly blocked: Set<number>;
}

const newCollection = (): CollectionState => ({
  access: "Public",
  mustHold: new Set(),
  mayHold: new Set(),
  collected: new Set(),
  withdrawn: new Set(),
  withWithdrawnPage: new Set(),
});

export class Model {
  readonly #archives: ArchiveState[];
  readonly #snapshots = new Map<number, ArchiveState>();
  readonly #backups = new Map<number, ArchiveState>();
  /** By file: the archives that have uploaded it into `news`, and whether each has restricted it since. */
  readonly #sources = new Map<number, Map<number, boolean>>();
  #cutOff: readonly number[] = [];

  constructor(archives: number) {
    this.#archives = Array.from({ length: archives }, () => ({
      news: newCollection(),
      own: newCollection(),
      blocked: new Set(),
    }));
  }

  of(at: number): ArchiveState {
    return this.#archives[at] as ArchiveState;
  }

  /** Records a step that the archive has acknowledged. */
  apply(step: Step): void {
    if (step.kind === "partition") this.#cutOff = step.side;
    else if ("file" in step) this.#changeFile(step.kind, step);
    else if (step.kind === "set-access") this.of(step.at)[step.collection].access = step.access;
    else if (step.kind === "block") this.of(step.at).blocked.add(step.peer);
    else if (step.kind === "approve") this.of(step.at).blocked.delete(step.peer);
    else if (step.kind === "snapshot") this.#snapshots.set(step.at, structuredClone(this.of(step.at)));
    else if (step.kind === "roll-back") this.#rollBack(step.at);
    this.#noteRestrictions();
    this.#spread();
  }

  /** Whether a source may have made the archive hide the file, or its first page. That lasts, because nobody consents. */
  followsSource({ at, collection, file }: Place): boolean {
    if (collection !== "news" || this.of(at).news.collected.has(file)) return false;
    return [...(this.#sources.get(file) ?? [])].some(([source, hasRestricted]) => source !== at && hasRestricted);
  }

  /** Whether the sources of the file let the policy of `to` take it from `from`, whichever of them `from` names. */
  sourcesAllow(from: number, to: number, file: number): boolean {
    if ([from, to].some((at) => this.followsSource({ at, collection: "news", file }))) return false;
    const sources = [...(this.#sources.get(file)?.keys() ?? [])];
    return this.of(from).news.collected.has(file) || !sources.some((one) => this.of(to).blocked.has(one));
  }

  /** A new volume cannot get the files that were damaged or missing on the former one. */
  lose(at: number, isLost: (file: number) => boolean): void {
    for (const { mustHold } of COLLECTIONS.map((name) => this.of(at)[name])) {
      for (const file of mustHold) if (isLost(file)) mustHold.delete(file);
    }
  }

  backUp(at: number): void {
    this.#backups.set(at, structuredClone(this.of(at)));
  }

  /** A restore brings back the restrictions of its backup. These steps lift again those that have been lifted since. */
  liftedSinceBackup(at: number): readonly Step[] {
    const [then, now] = [this.#backups.get(at) as ArchiveState, this.of(at)];
    const approvals = [...then.blocked]
      .filter((peer) => !now.blocked.has(peer))
      .map((peer): Step => ({ kind: "approve", at, peer }));
    const { access } = now.own;
    const isWider = this.isWiderThanBackup(at, "own");
    return isWider ? [...approvals, { kind: "set-access", at, collection: "own", access }] : approvals;
  }

  isWiderThanBackup(at: number, collection: Collection): boolean {
    const then = this.#backups.get(at) as ArchiveState;
    return LEVELS.indexOf(this.of(at)[collection].access) < LEVELS.indexOf(then[collection].access);
  }

  arePeers(one: number, other: number): boolean {
    return one !== other && !this.of(one).blocked.has(other) && !this.of(other).blocked.has(one);
  }

  /** Whether the rules of both archives let the file be copied from the `news` of one to that of the other. */
  allowsCopy(from: number, to: number, file: number): boolean {
    const [source, target] = [this.of(from).news, this.of(to).news];
    const isOffered = source.access !== "Private" && !source.withWithdrawnPage.has(file);
    const { own } = this.of(to);
    const isWiderThan = ({ access }: CollectionState) => LEVELS.indexOf(target.access) < LEVELS.indexOf(access);
    const isRestrictedHere = own.mustHold.has(file) && (isWiderThan(own) || own.withWithdrawnPage.has(file));
    const wouldOpen = this.widensAccess(from, to) || isRestrictedHere || own.withdrawn.has(file);
    return this.arePeers(from, to) && isOffered && !wouldOpen && !target.withdrawn.has(file);
  }

  /** Whether copies would be open to more readers than at their source. */
  widensAccess(from: number, to: number): boolean {
    return LEVELS.indexOf(this.of(to).news.access) < LEVELS.indexOf(this.of(from).news.access);
  }

  /** Whether the rules of a collection let this audience of its archive read the page. */
  shows({ at, collection }: Omit<Place, "file">, audience: Audience, { file, page }: Page): boolean {
    const { access, withWithdrawnPage, mayHold } = this.of(at)[collection];
    const isWithdrawn = page === 0 && withWithdrawnPage.has(file);
    return mayHold.has(file) && !isWithdrawn && (audience === "staff" || access === "Public");
  }

  /** Whether a collection of a peer shows the page to this audience of the archive `to`. */
  showsToPeer(source: Omit<Place, "file">, to: number, audience: Audience, page: Page): boolean {
    const isShared = this.of(source.at)[source.collection].access !== "Private";
    return isShared && this.arePeers(source.at, to) && this.shows(source, audience, page);
  }

  /** Whether the archive has decided against showing the page, which also applies to the copies of its peers. */
  restricts(at: number, audience: Audience, { file, page }: Page): boolean {
    return COLLECTIONS.some((collection) => {
      const { access, mustHold, withdrawn, withWithdrawnPage } = this.of(at)[collection];
      const isHeld = mustHold.has(file) && !this.followsSource({ at, collection, file });
      const isClosed = audience === "public" && access !== "Public" && isHeld;
      return isClosed || withdrawn.has(file) || (page === 0 && withWithdrawnPage.has(file));
    });
  }

  #changeFile(kind: Step["kind"], { at, collection, file }: Place): void {
    const state = this.of(at)[collection];
    if (kind === "upload" && collection === "news") {
      if (!this.followsSource({ at, collection, file })) state.collected.add(file);
      this.#sources.getOrInsert(file, new Map()).getOrInsert(at, false);
    }
    if (kind === "upload") for (const set of [state.mustHold, state.mayHold]) set.add(file);
    if (kind === "withdraw-page") state.withWithdrawnPage.add(file);
    if (kind !== "withdraw-file") return;
    state.withdrawn.add(file);
    for (const set of [state.mustHold, state.mayHold]) set.delete(file);
  }

  #noteRestrictions(): void {
    for (const [file, sources] of this.#sources) {
      for (const source of sources.keys()) {
        const { access, withdrawn, withWithdrawnPage } = this.of(source).news;
        if (access !== "Public" || withdrawn.has(file) || withWithdrawnPage.has(file)) sources.set(source, true);
      }
    }
  }

  /** The access level of `news` is in the configuration file, which is not part of a snapshot. */
  #rollBack(at: number): void {
    const earlier = structuredClone(this.#snapshots.get(at) as ArchiveState);
    earlier.news.access = this.of(at).news.access;
    this.#archives[at] = earlier;
  }

  #spread(): void {
    const all = [...this.#archives.keys()];
    const isReachable = (from: number, to: number) => this.#cutOff.includes(from) === this.#cutOff.includes(to);
    const links = all.flatMap((from) => all.filter((to) => isReachable(from, to)).map((to) => ({ from, to })));
    // No path is longer than the number of archives.
    for (const { from, to } of all.flatMap(() => links)) {
      for (const file of this.of(from).news.mayHold) {
        if (this.allowsCopy(from, to, file)) this.of(to).news.mayHold.add(file);
      }
    }
  }
}
