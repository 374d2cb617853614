/** Seeded sequences of what happens to the archives of a consortium. Pure: a sequence does not depend on what the nodes do. */

export const COLLECTIONS = ["news", "own"] as const;
export type Collection = (typeof COLLECTIONS)[number];
/** From the most open to the most restricted. */
export const LEVELS = ["Public", "Federation", "Private"] as const;
export type Access = (typeof LEVELS)[number];

/** A file in a collection of an archive. Archives and files are numbered from 0. */
export interface Place {
  readonly at: number;
  readonly collection: Collection;
  readonly file: number;
}

export type Step =
  | ({ readonly kind: "upload" | "withdraw-file" | "withdraw-page" | "delete" | "truncate" } & Place)
  /** `position`: 0 to 1, of the file's size. */
  | ({ readonly kind: "flip"; readonly position: number } & Place)
  | { readonly kind: "set-access"; readonly at: number; readonly collection: Collection; readonly access: Access }
  | { readonly kind: "block" | "approve"; readonly at: number; readonly peer: number }
  | { readonly kind: "kill" | "snapshot" | "roll-back"; readonly at: number }
  /** `side`: the archives that are cut off from the others. */
  | { readonly kind: "partition"; readonly side: readonly number[] };

/** Each round has all of these, in a random order. */
const ROUND = [
  "upload",
  "upload",
  "upload-again",
  "withdraw-file",
  "withdraw-page",
  "restrict",
  "open",
  "block",
  "kill",
  "delete",
  "damage",
  "snapshot",
  "roll-back",
  "partition",
] as const;

/** The first round gives each archive files and a snapshot, so that the later ones have something to lose. */
export function randomRounds(random: () => number, archives: number, rounds: number): readonly (readonly Step[])[] {
  const below = (count: number): number => Math.floor(random() * count);
  const oneOf = <T>(values: readonly T[]): T => values[below(values.length)] as T;
  const shuffled = <T>(values: readonly T[]): readonly T[] =>
    values
      .map((value) => ({ value, rank: random() }))
      .toSorted((a, b) => a.rank - b.rank)
      .map(({ value }) => value);
  const all = Array.from({ length: archives }, (_none, at) => at);
  const uploads: Place[] = [];
  const restricted: Place[] = [];
  const blocks: { readonly at: number; readonly peer: number }[] = [];
  let files = 0;

  const upload = (at: number, collection: Collection, file = files++): Step => {
    uploads.push({ at, collection, file });
    return { kind: "upload", at, collection, file };
  };
  /** Where a file was uploaded, or where a copy of it may be. */
  const place = (): Place => {
    const uploaded = oneOf(uploads);
    return uploaded.collection === "news" && random() < 0.5 ? { ...uploaded, at: below(archives) } : uploaded;
  };
  const makers: Readonly<Record<(typeof ROUND)[number], () => readonly Step[]>> = {
    upload: () => [upload(below(archives), oneOf(["news", "news", "own"]))],
    "upload-again": () => [upload(below(archives), oneOf(["news", "own", "own"]), below(files))],
    "withdraw-file": () => [{ kind: "withdraw-file", ...place() }],
    "withdraw-page": () => [{ kind: "withdraw-page", ...place() }],
    restrict: () => {
      const { at, collection } = place();
      restricted.push({ at, collection, file: 0 });
      return [{ kind: "set-access", at, collection, access: oneOf(["Private", "Private", "Federation"]) }];
    },
    // One restriction and one block always remain, and older ones end, so that a long run keeps copying.
    open: () =>
      restricted
        .splice(0, restricted.length - 1)
        .map(({ at, collection }) => ({ kind: "set-access", at, collection, access: "Public" })),
    block: () => {
      const [at = 0, peer = 1] = shuffled(all);
      const ended = blocks.splice(0, blocks.length, { at, peer });
      return [...ended.map((block): Step => ({ kind: "approve", ...block })), { kind: "block", at, peer }];
    },
    kill: () => [{ kind: "kill", at: below(archives) }],
    delete: () => [{ kind: "delete", ...place() }],
    damage: () => [
      random() < 0.7 ? { kind: "flip", position: random(), ...place() } : { kind: "truncate", ...place() },
    ],
    snapshot: () => [{ kind: "snapshot", at: below(archives) }],
    // The upload takes a position in the archive's list that peers have already read.
    "roll-back": () => {
      const at = below(archives);
      return [{ kind: "roll-back", at }, upload(at, "news")];
    },
    partition: () => [{ kind: "partition", side: shuffled(all).slice(0, 1 + below(2)) }],
  };
  const first = all.flatMap((at): readonly Step[] => [
    upload(at, at % 2 === 0 ? "own" : "news"),
    { kind: "snapshot", at },
    ...(at % 2 === 0 ? [upload(at, "news")] : []),
  ]);
  return [first, ...Array.from({ length: rounds }, () => shuffled(ROUND).flatMap((kind) => makers[kind]()))];
}
