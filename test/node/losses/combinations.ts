/** The combinations of a restriction with the losses of an owner and a holder, and what survives each. Pure. */

const VALUES = {
  /** It is made after the last backups and snapshots. `trash` is that of the whole collection. */
  restriction: ["page", "file", "erasure", "exclusion", "private", "trash"],
  /**
   * An owner that is rebuilt or adopted has lost its backups too. `old snapshot`: a further backup was made after the
   * restriction. `rehearsed`: a restored copy with the same key makes the restriction, and the owner loses nothing.
   */
  owner: ["intact", "failed over", "snapshot", "old snapshot", "rehearsed", "restored", "rebuilt", "adopted"],
  /** `away`: it is down while the restriction is made, and loses nothing. */
  holder: ["intact", "away", "snapshot", "newest backup", "older backup"],
  /** A second holder loses nothing, and gets the restriction only if the first is away. It returns with the owner. */
  holders: [1, 2],
  /** In an adoption, the holder that returns first adopts. */
  first: ["owner", "holder"],
} as const;

export type Combination = { readonly [K in keyof typeof VALUES]: (typeof VALUES)[K][number] } & {
  /** The rebuilt owner makes another restriction and goes down, so the informed holder gets that record from the other one. */
  readonly isRelayed?: true;
  /** Then the owner is lost again before the informed holder reaches it. `from` is the source of the rebuild, or the adopter. */
  readonly again?: { readonly owner: "rebuilt" | "adopted"; readonly from: "holder" | "second" };
  /** What the staff then do with the content. */
  readonly move?: Move;
};

/** The restrictions that must follow each move. The rules of a collection stay with it, or come from its declaration. */
const FOLLOWING = {
  file: ["page", "erasure"],
  site: ["page", "erasure", "exclusion"],
  declaration: ["page", "file", "erasure"],
} as const;
export type Move = keyof typeof FOLLOWING;

export const isOwnerLost = ({ owner }: Combination): boolean => owner === "rebuilt" || owner === "adopted";

/** A second holder matters only if the owner has nothing left. A single holder that adopts has nobody to wait for. */
const isDistinct = (one: Combination): boolean =>
  one.holders === 2 ? isOwnerLost(one) : one.owner !== "adopted" || one.first === "holder";

export const ALL: readonly Combination[] = Object.entries(VALUES)
  .reduce<readonly object[]>(
    (partial, [name, values]) => partial.flatMap((one) => values.map((value) => ({ ...one, [name]: value }))),
    [{}],
  )
  .map((one) => one as Combination)
  .filter(isDistinct);

export const RELAYED: readonly Combination[] = VALUES.restriction.map((restriction) => ({
  ...({ restriction, owner: "rebuilt", holder: "intact", holders: 2, first: "owner" } as const),
  isRelayed: true,
}));

/** The trash is left out, because an archive that knows of it cannot rebuild or adopt the collection. */
export const LOST_AGAIN: readonly Combination[] = RELAYED.filter(({ restriction }) => restriction !== "trash").flatMap(
  (one) =>
    (["rebuilt", "adopted"] as const).flatMap((owner) =>
      (["holder", "second"] as const).map((from) => ({ ...one, again: { owner, from } })),
    ),
);

const movesWith = (chosen: <T>(restrictions: readonly T[], turn: number) => readonly T[]): readonly Combination[] =>
  (Object.keys(FOLLOWING) as Move[]).flatMap((move) =>
    // An adopter has no declaration.
    VALUES.owner
      .filter((owner) => move !== "declaration" || owner !== "adopted")
      .flatMap((owner, turn) =>
        chosen(FOLLOWING[move], turn).map(
          (restriction) => ({ restriction, owner, holder: "intact", holders: 1, first: "holder", move }) as const,
        ),
      ),
  );

export const MOVED = movesWith((restrictions) => restrictions);
/** Each move after each loss of the owner, and with each of its restrictions. */
export const MOVED_PAIRS = movesWith((all, turn) => all.filter((_one, at) => at === turn % all.length));

/** Without characters that have a meaning in `-t`. */
export const nameOf = ({ restriction, owner, holder, holders, first, isRelayed, again, move }: Combination): string =>
  `${restriction}, owner ${owner}, holder ${holder}, ${holders === 1 ? "one holder" : "two holders"}, ${first} first${isRelayed ? ", relayed" : ""}${again ? `, then ${again.owner} with ${again.from}` : ""}${move ? `, move of the ${move}` : ""}`;

/** @throws {Error} a name is not that of a combination */
export function named(...names: readonly string[]): readonly Combination[] {
  return names.map((name) => {
    const found = [...ALL, ...MOVED].find((one) => nameOf(one) === name);
    if (found === undefined) throw new Error(`there is no combination "${name}"`);
    return found;
  });
}

export function pairsIn({ again: _again, move: _move, ...combination }: Combination): readonly string[] {
  const values = Object.entries(combination).map((entry) => entry.join(" "));
  return values.flatMap((one, at) => values.slice(at + 1).map((other) => `${one}, ${other}`));
}

/** Few combinations that have every pair of values between them: each adds as many new pairs as any can. */
export function everyPair(): readonly Combination[] {
  const open = new Set(ALL.flatMap(pairsIn));
  const gain = (one: Combination): number => pairsIn(one).filter((pair) => open.has(pair)).length;
  const chosen = new Set<Combination>();
  while (open.size > 0) {
    const best = ALL.reduce((one, other) => (gain(other) >= gain(one) ? other : one));
    for (const pair of pairsIn(best)) open.delete(pair);
    chosen.add(best);
  }
  return ALL.filter((one) => chosen.has(one));
}
