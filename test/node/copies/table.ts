/**
 * Who may see what in one case. It follows the rule that a copy remembers its source, and is never shown or offered more widely
 * than that source allows. It is told what the administrators do, never asks an archive, and imports nothing of the product.
 */
import { type Case, type Federation, HOLDERS, type Holder, type Level, NAMES, type Name, OF_A_PAGE } from "./cases.ts";

/** Three-valued logic, in which "and" is the minimum and "or" the maximum. */
export type Verdict = number;
export const [NO, EITHER, YES] = [0, 0.5, 1];
type Condition = Verdict | boolean;
const all = (...conditions: readonly Condition[]): Verdict => Math.min(YES, ...conditions.map(Number));
const any = (...conditions: readonly Condition[]): Verdict => Math.max(NO, ...conditions.map(Number));
const not = (condition: Condition): Verdict => YES - Number(condition);

/**
 * Restrictions of a page or a file cover `target`. `late` arrives after them, and `rewritten` is what an erasure leaves of the
 * first file. B has collected `own` itself, at the address of `target`.
 */
const PAGES_OF = {
  target: ["target", "sibling"],
  rewritten: ["sibling"],
  other: ["other"],
  late: ["late"],
  own: ["own"],
} as const;
export type File = keyof typeof PAGES_OF;
export type Page = (typeof PAGES_OF)[File][number];
const FILES = Object.keys(PAGES_OF) as readonly File[];
const FILES_OF_A = FILES.filter((file) => file !== "own");
const filesWith = (page: Page) => FILES.filter((file) => (PAGES_OF[file] as readonly Page[]).includes(page));

export type Reader = "anonymous" | "staff";

/** The fields after the first say what holds if there is a copy. */
interface Copy {
  held: Verdict;
  /** It arrived under `Federation`. */
  arrivedRestricted: Verdict;
  /** The source has narrowed to `Federation` since. */
  narrowed: Verdict;
  hidden: Verdict;
  hidesTarget: Verdict;
}

const noCopies = () =>
  Object.fromEntries(
    FILES.map((file) => [file, { held: NO, arrivedRestricted: NO, narrowed: NO, hidden: NO, hidesTarget: NO }]),
  ) as Record<File, Copy>;

/** What A and C have to do with each other. B is always the partner of both. */
export class Relations {
  readonly #federation: Federation;
  isAfterCopy = false;
  isSourceUp = true;

  constructor(federation: Federation) {
    this.#federation = federation;
  }

  blocks(by: "A" | "C"): boolean {
    const { block } = this.#federation;
    return block?.by === by && (block.when === "before" || this.isAfterCopy);
  }

  /** Whether A names this archive as its partner. */
  isPartner(name: Name): boolean {
    const { whitelist } = this.#federation;
    const isListed = whitelist === "has C" || (whitelist === "loses C" && !this.isAfterCopy);
    return name !== "C" || (isListed && !this.blocks("A"));
  }

  /** Whether C tries to call A, and A refuses it. */
  refuses(name: Name): boolean {
    return this.#federation.shape === "triangle" && !this.isPartner(name) && !this.blocks("C");
  }

  areInContact(one: Name, other: Name): boolean {
    if (one === other || ([one, other].includes("A") && !this.isSourceUp)) return false;
    return [one, other].includes("B") || (this.isPartner("C") && !this.blocks("C"));
  }
}

export class Table {
  readonly #case: Case;
  readonly #relations: Relations;
  readonly #declared: Record<Name, Level>;
  readonly #atSource = new Set<File>(["target", "other"]);
  readonly #copies = { B: noCopies(), C: noCopies() };
  /** Whether the holder has a way to learn what the source withholds. */
  readonly #hears = { B: YES, C: YES };
  #standing: NonNullable<Case["restriction"]>["kind"] | undefined;
  #hasLostFiles = false;
  #hasAskedA = false;

  constructor(one: Case, relations: Relations) {
    this.#case = one;
    this.#relations = relations;
    this.#declared = { A: one.source, B: one.holders.B[0], C: one.holders.C[0] };
    this.#copies.B.own.held = YES;
  }

  // What happens

  /** B's policy runs, and then C's. */
  copy(): void {
    const isRestricted = this.#declared.A === "Federation";
    for (const file of FILES_OF_A) this.#take("B", file, this.#getsFromSource("B", file), isRestricted);

    const { selectsA, includeCopies } = this.#case.policy;
    this.#hasAskedA ||= selectsA && this.#relations.areInContact("A", "C");
    const isPublicAtB = this.#isPublic("B");
    const readsB = all(this.#declared.B !== "Private", any(isPublicAtB, not(this.#isPublic("C"))));
    this.#take("C", "own", readsB, not(isPublicAtB));
    for (const file of this.#relations.blocks("C") ? [] : FILES_OF_A) {
      const isRestrictedAtB = this.#isRestricted("B", file);
      // Whether a copy is public if its source is and its holder is not, is left open.
      const isWanted = any(selectsA, all(includeCopies, not(isRestrictedAtB), any(isPublicAtB, EITHER)));
      const isAllowed = any(not(isRestrictedAtB), this.#relations.isPartner("C"));
      const fromB = all(readsB, isWanted, isAllowed, this.#isWhole("B", file));
      const fromA = all(selectsA, this.#getsFromSource("C", file));
      // Only the source can tell a holder of its restricted copies that it has become public.
      const isUntold = all(!this.#relations.areInContact("A", "C"), this.#showsRestricted("C"), EITHER);
      this.#take("C", file, any(fromA, fromB), fromA === NO ? any(isRestrictedAtB, isUntold) : isRestricted);
    }
  }

  restrict(): void {
    const kind = this.#case.restriction?.kind;
    this.#standing = kind;
    if (kind === "federation") this.#declared.A = "Federation";
    if (kind === "private") this.#declared.A = "Private";
    if (kind === "erasure") this.#atSource.add("rewritten");
    if (kind === "erasure" || kind === "file" || kind === "file to trash") this.#atSource.delete("target");

    // B may speak for A only about its own deliveries, and either may have delivered if C could reach both.
    const isRelayed = all(this.#copies.B.target.held, this.#declared.B !== "Private", any(!this.#hasAskedA, EITHER));
    this.#hears.C = any(this.#relations.areInContact("A", "C"), isRelayed, EITHER);
    for (const holder of HOLDERS) this.#hide(holder);
  }

  #hide(holder: Holder): void {
    const kind = this.#standing;
    const hears = this.#hears[holder];
    const isInContact = this.#relations.areInContact("A", holder);
    const { target } = this.#copies[holder];
    const held = FILES_OF_A.map((file) => this.#copies[holder][file]).filter((copy) => copy.held !== NO);
    if (kind === "federation") {
      // A partner that has blocked the source learns only what B passes on.
      const mayKeep = all(not(this.#isPublic(holder)), this.#relations.isPartner(holder), any(isInContact, EITHER));
      for (const copy of held) Object.assign(copy, { hidden: all(hears, not(mayKeep)), narrowed: hears });
    } else if (kind === "private" || kind === "collection to trash") {
      for (const copy of held) copy.hidden = hears;
    } else if (held.includes(target)) {
      target.hidesTarget = all(hears, this.#coversPage());
      target.hidden = this.#coversPage() ? all(!isInContact, EITHER) : hears;
    }
  }

  widenHolders(): void {
    for (const holder of HOLDERS) this.#declared[holder] = this.#case.holders[holder][1] ?? this.#declared[holder];
  }

  addLateFile(): void {
    this.#atSource.add("late");
  }

  /** The source runs with an empty volume, or again with its own. */
  setLostFiles(hasLost: boolean): void {
    this.#hasLostFiles = hasLost;
  }

  lift(): void {
    this.#standing = undefined;
    this.#declared.A = this.#case.source;
    this.#atSource.add("target");
    // A holder that kept the files when the source narrowed has nothing to consent to.
    for (const holder of HOLDERS)
      for (const copy of Object.values(this.#copies[holder])) copy.narrowed = all(copy.narrowed, EITHER);
  }

  /** The holder accepts every opening that it is asked about. */
  consent(holder: Holder): void {
    // A holder that the source refuses may distrust a lifting that B passes on.
    const hears = all(this.#hears[holder], any(!this.#relations.refuses(holder), EITHER));
    for (const file of FILES) {
      const copy = this.#copies[holder][file];
      // A source that has become public may also free the copies that arrived under `Federation`.
      const mayBeFreed = this.#isPublic(file === "own" ? "B" : "A") !== NO;
      // It is left open whether restricted copies return at a former partner, or to a collection that is declared public by now.
      const mayKeep = all(this.#relations.isPartner(holder), this.#declared[holder] !== "Public");
      const stays = not(all(this.#standing === undefined, hears, any(mayKeep, not(copy.arrivedRestricted), EITHER)));
      copy.hidden = all(copy.hidden, stays);
      copy.hidesTarget = all(copy.hidesTarget, stays);
      if (mayBeFreed) copy.arrivedRestricted = all(copy.arrivedRestricted, EITHER);
    }
  }

  // What follows

  /** Whether the bytes are on the holder's volume, shown or not. */
  stores(holder: Holder, file: File): Verdict {
    return this.#copies[holder][file].held;
  }

  /** Whether the holder may be asked to show more, because one of its sources allows more than it did. */
  mayOpen(holder: Holder): boolean {
    return FILES.some((file) => {
      const { held, hidden, hidesTarget } = this.#copies[holder][file];
      const isFreed = all(this.#isRestricted(holder, file), this.#isPublic(file === "own" ? "B" : "A"));
      return all(held, any(isFreed, all(this.#standing === undefined, any(hidden, hidesTarget)))) !== NO;
    });
  }

  /** Replay, CDX and the local search. */
  reads(at: Name, reader: Reader, page: Page): Verdict {
    return all(any(reader === "staff", this.#isPublic(at)), this.#shows(at, page, reader === "staff"));
  }

  /** The search and the replay across archives. */
  finds(at: Name, reader: Reader, page: Page): Verdict {
    const peers = NAMES.filter((peer) => this.#relations.areInContact(at, peer));
    const atPeers = any(...peers.map((peer) => this.readsAsPeer(peer, at, reader, page)));
    // An archive also applies its own rules and blocks to what peers have.
    const mayFilter =
      at === "A"
        ? page !== "own" || this.#standing !== undefined
        : any(at === "C" && this.#relations.blocks("C"), ...filesWith(page).map((file) => this.stores(at, file)));
    return any(this.reads(at, reader, page), all(atPeers, any(not(mayFilter), EITHER)));
  }

  /** The hits and captures that a peer gets for one of its readers. */
  readsAsPeer(at: Name, caller: Name, reader: Reader, page: Page): Verdict {
    const isOpen = any(this.#isPublic(at), reader === "staff" && this.#declared[at] !== "Private");
    const isAllowed = at === "A" || any(this.#relations.isPartner(caller), not(this.#showsRestricted(at)));
    const getsRestricted = reader === "staff" && (page === "own" || this.#relations.isPartner(caller));
    return all(isOpen, isAllowed, this.#shows(at, page, getsRestricted));
  }

  /** The API for files. Without a session, the route for peers gives the same. */
  downloads(at: Name, reader: Reader, file: File): Verdict {
    if (reader === "anonymous")
      return all(this.#isPublic(at), this.#isWhole(at, file), at === "A" || not(this.#isRestricted(at, file)));
    if (at === "A") return all(this.#isAtSource(file));
    // Administrators get the files that have a withdrawn page. For a copy, that is left open.
    const { held, hidden, hidesTarget } = this.#copies[at][file];
    return all(held, not(hidden), any(not(hidesTarget), EITHER));
  }

  downloadsAsPeer(at: Name, caller: Name, file: File): Verdict {
    const isOffered = all(this.#declared[at] !== "Private", this.#isWhole(at, file));
    if (at === "A" || caller === (file === "own" ? "B" : "A")) return isOffered;
    // A partner gets a restricted copy for a policy. Whether a bare request counts as one is left open.
    const isPartner = file === "own" || this.#relations.isPartner(caller);
    return all(isOffered, any(not(this.#isRestricted(at, file)), all(isPartner, EITHER)));
  }

  #take(holder: Holder, file: File, gets: Verdict, isRestricted: Condition): void {
    const copy = this.#copies[holder][file];
    if (copy.held === YES || gets === NO) return;
    const now = Number(isRestricted);
    copy.arrivedRestricted = copy.held === NO || copy.arrivedRestricted === now ? now : EITHER;
    // If it was not here before, it arrives without a restriction.
    copy.hidden = all(copy.hidden, EITHER);
    copy.hidesTarget = all(copy.hidesTarget, EITHER);
    copy.held = any(copy.held, gets);
  }

  #getsFromSource(holder: Holder, file: File): Verdict {
    const level = this.#declared.A;
    const fits = level === "Public" || all(level === "Federation", not(this.#isPublic(holder)));
    return all(this.#relations.areInContact("A", holder), fits, this.#isWhole("A", file));
  }

  #coversPage(): boolean {
    return OF_A_PAGE.some((kind) => kind === this.#standing);
  }

  #isAtSource(file: File): boolean {
    return this.#atSource.has(file) && !this.#hasLostFiles && this.#standing !== "collection to trash";
  }

  /** @param getsRestricted - if not, a restricted copy is forbidden also where the level of the collection is open */
  #shows(at: Name, page: Page, getsRestricted: boolean): Verdict {
    if (at === "A")
      return all(
        filesWith(page).some((file) => this.#isAtSource(file)),
        page !== "target" || !this.#coversPage(),
      );
    const verdicts = filesWith(page).map((file) => {
      const { held, hidden, hidesTarget } = this.#copies[at][file];
      const isAllowed = getsRestricted || not(this.#isRestricted(at, file));
      return all(held, not(hidden), page !== "target" || not(hidesTarget), isAllowed);
    });
    return any(...verdicts);
  }

  /** Whether those who may read the collection also get the whole file. */
  #isWhole(at: Name, file: File): Verdict {
    const hasRules = this.#standing === "exclusion" || this.#standing === "embargo";
    if (at === "A") return all(this.#isAtSource(file), !hasRules, file !== "target" || !this.#coversPage());
    const { held, hidden, hidesTarget } = this.#copies[at][file];
    // With such rules the source gives out no whole file. A copy in which they hide nothing may still be given.
    return all(held, not(hidden), not(hidesTarget), hasRules && file !== "own" ? EITHER : YES);
  }

  #isRestricted(holder: Holder, file: File): Verdict {
    const { arrivedRestricted, narrowed } = this.#copies[holder][file];
    return any(arrivedRestricted, narrowed);
  }

  #showsRestricted(holder: Holder, files: readonly File[] = FILES_OF_A): Verdict {
    const copies = this.#copies[holder];
    return any(
      ...files.map((file) => all(copies[file].held, not(copies[file].hidden), this.#isRestricted(holder, file))),
    );
  }

  #isPublic(at: Name): Verdict {
    return all(this.#declared[at] === "Public", at === "A" || not(this.#showsRestricted(at, FILES)));
  }
}
