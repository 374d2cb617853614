/**
 * The rule by which copies are counted. Pure.
 *
 * What the holders have of one file is a pattern: one character for each holder, at the holder's slot. Files with the
 * same pattern are counted together, so the time for a map depends on the number of patterns, not of files.
 */
import type { CopyLevel, CopyState, FileCount } from "../../contract/reports/copy-map.ts";

export const MARKS = {
  verified: "v",
  held: "c",
  damaged: "d",
  /** It claims the file, but failed an audit of it. */
  disproved: "x",
  gone: "l",
  withdrawn: "w",
  none: "-",
} as const;
export type Mark = (typeof MARKS)[keyof typeof MARKS];

export const isClaim = (mark: Mark): boolean => mark === MARKS.verified || mark === MARKS.held;

/** The slot of this archive. */
export const OWN_SLOT = 0;

export const markAt = (pattern: string, slot: number): Mark => (pattern[slot] ?? MARKS.none) as Mark;

/** Trailing `none` is omitted, so that adding a holder changes no pattern. */
export function withMark(pattern: string, slot: number, mark: Mark): string {
  const marks = pattern.slice(0, slot).padEnd(slot, MARKS.none) + mark + pattern.slice(slot + 1);
  let end = marks.length;
  while (marks[end - 1] === MARKS.none) end -= 1;
  return marks.slice(0, end);
}

/** Whether a holder's copies count. */
export type Standing = "counted" | "ignored";

export interface CountingRule {
  /** By slot. */
  readonly standings: readonly (Standing | undefined)[];
  /** The slot of the owner, whose withdrawals apply to everyone. */
  readonly ownerSlot: number;
  /** The files of this archive count even if the owner lists them as withdrawn, which it need not have signed. */
  readonly countsOwnFiles?: boolean;
  readonly minCopies: number | undefined;
}

export interface PatternGroup extends FileCount {
  readonly pattern: string;
}

export interface PatternCopies {
  readonly verified: number;
  /** Includes the verified ones. */
  readonly claimed: number;
}

/** A file that no holder has any more stays in the collection, with no copies, unless some holder withdrew it. */
function belongs(pattern: string, { ownerSlot, countsOwnFiles = false }: CountingRule): boolean {
  if (countsOwnFiles && isClaim(markAt(pattern, OWN_SLOT))) return true;
  if ([OWN_SLOT, ownerSlot].some((slot) => markAt(pattern, slot) === MARKS.withdrawn)) return false;
  return /[vcdx]/.test(pattern) || (pattern.includes(MARKS.gone) && !pattern.includes(MARKS.withdrawn));
}

/** @returns `undefined` if the file does not belong to the collection */
export function copiesOf(pattern: string, rule: CountingRule): PatternCopies | undefined {
  if (!belongs(pattern, rule)) return undefined;
  const copies = { verified: 0, claimed: 0 };
  for (let slot = 0; slot < pattern.length; slot += 1) {
    const standing = rule.standings[slot] ?? "ignored";
    const mark = markAt(pattern, slot);
    if (standing === "ignored" || !isClaim(mark)) continue;
    copies.claimed += 1;
    if (mark === MARKS.verified) copies.verified += 1;
  }
  return copies;
}

export const isAtRisk = ({ verified }: PatternCopies, { minCopies = 1 }: CountingRule): boolean => verified < minCopies;

/** The files that a holder claims and this archive has freed or lost, and how many of them nobody else claims. */
export function reliedOn(
  groups: readonly Omit<PatternGroup, "bytes">[],
  slot: number,
): { files: number; last: number } {
  const found = { files: 0, last: 0 };
  for (const { pattern, files } of groups) {
    const own = markAt(pattern, OWN_SLOT);
    if (!isClaim(markAt(pattern, slot)) || (own !== MARKS.gone && own !== MARKS.damaged)) continue;
    found.files += files;
    if (!/[vc]/.test(withMark(pattern, slot, MARKS.none))) found.last += files;
  }
  return found;
}

export interface HolderCounts {
  readonly claimed: FileCount;
  readonly verified: FileCount;
  readonly unverified: FileCount;
  readonly damaged: FileCount;
  readonly disproved: FileCount;
}

export interface Counts {
  readonly all: FileCount;
  readonly atRisk: FileCount;
  /** Files that no holder claims, not even one that does not respond. */
  readonly damagedFiles: number;
  readonly verified: readonly CopyLevel[];
  readonly claimed: readonly CopyLevel[];
  /** By slot. */
  readonly holders: readonly HolderCounts[];
}

class Sum {
  files = 0;
  bytes = 0;

  add({ files, bytes }: FileCount): void {
    this.files += files;
    this.bytes += bytes;
  }

  get count(): FileCount {
    return { files: this.files, bytes: this.bytes };
  }
}

/** Sums by a small number, such as a number of copies or a slot. */
class Sums {
  readonly #sums = new Map<number, Sum>();

  at(key: number): Sum {
    const sum = this.#sums.get(key) ?? new Sum();
    this.#sums.set(key, sum);
    return sum;
  }

  get levels(): readonly CopyLevel[] {
    return [...this.#sums].map(([copies, sum]) => ({ copies, ...sum.count })).sort((a, b) => a.copies - b.copies);
  }
}

export function countCopies(groups: Iterable<PatternGroup>, rule: CountingRule): Counts {
  const [all, atRisk, damaged] = [new Sum(), new Sum(), new Sum()];
  const [verified, claimed] = [new Sums(), new Sums()];
  const bySlot: Readonly<Partial<Record<Mark, Sums>>> = { v: new Sums(), c: new Sums(), d: new Sums(), x: new Sums() };
  for (const group of groups) {
    const copies = copiesOf(group.pattern, rule);
    if (copies === undefined) continue;
    all.add(group);
    verified.at(copies.verified).add(group);
    claimed.at(copies.claimed).add(group);
    if (!/[vc]/.test(group.pattern)) damaged.add(group);
    if (isAtRisk(copies, rule)) atRisk.add(group);
    for (let slot = 0; slot < group.pattern.length; slot += 1) bySlot[markAt(group.pattern, slot)]?.at(slot).add(group);
  }
  const marked = (slot: number, ...marks: readonly Mark[]): FileCount => {
    const sum = new Sum();
    for (const mark of marks) sum.add(bySlot[mark]?.at(slot) ?? new Sum());
    return sum.count;
  };
  return {
    all: all.count,
    atRisk: atRisk.count,
    damagedFiles: damaged.files,
    verified: verified.levels,
    claimed: claimed.levels,
    holders: Array.from(rule.standings, (_standing, slot) => ({
      claimed: marked(slot, MARKS.verified, MARKS.held, MARKS.disproved),
      verified: marked(slot, MARKS.verified),
      unverified: marked(slot, MARKS.held),
      damaged: marked(slot, MARKS.damaged),
      disproved: marked(slot, MARKS.disproved),
    })),
  };
}

export interface StateInput {
  readonly counts: Pick<Counts, "atRisk">;
  readonly minCopies: number | undefined;
  /** The trusted holders, including this archive. */
  readonly holders: number;
  /** The list of some holder is still being read, so files may have more copies than are known. */
  readonly isReading: boolean;
}

export function copyStateOf({ counts, minCopies, holders, isReading }: StateInput): CopyState {
  if (isReading && counts.atRisk.files > 0) return "Unknown";
  if (minCopies === undefined) return "NoMinimum";
  if (holders < minCopies) return "Unattainable";
  return counts.atRisk.files > 0 ? "TooFew" : "Enough";
}
