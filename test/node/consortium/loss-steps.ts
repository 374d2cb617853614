/** Seeded sequences of the losses in a group, and of what its curators do about them. */
import { ARCHIVES, DEFUNCT, FOUNDER, NAMES, type Name, RETURNER, WITNESS } from "./loss-model.ts";

export type ContentStep =
  /** `damage` changes every copy of the first file, and `repair` uploads it again. */
  | { readonly kind: "upload" | "take-down" | "damage" | "repair"; readonly name: Name }
  | { readonly kind: "trash" | "undo"; readonly name: Name; readonly what: number | "collection" }
  /** The former owner takes a page down, and the adopter accepts its request. */
  | { readonly kind: "request-takedown" | "hand-back"; readonly name: Name };

export type MemberStep =
  | { readonly kind: "restart" | "promote" | "rotate-key" | "lose" | "return"; readonly at: number }
  /** From its key and one holder. */
  | { readonly kind: "rebuild"; readonly at: number }
  | { readonly kind: "adopt" | "confirm"; readonly at: number; readonly lost: number; readonly remove: boolean };

export type LossStep = ContentStep | MemberStep;
/** The archives settle after each stage. */
type Stages = readonly (readonly LossStep[])[];
type Random = () => number;
/** Whether an archive has files of a collection at present. */
type Keeps = (at: number, name: Name) => boolean;

const oneOf = <T>(random: Random, values: readonly T[]): T => values[Math.floor(random() * values.length)] as T;
const changes = (...names: readonly Name[]): readonly LossStep[] =>
  names.flatMap((name) => (["upload", "take-down"] as const).map((kind) => ({ kind, name })));

function deletion(random: Random, members: readonly number[]): Stages {
  const whole = oneOf<Name>(random, ["annals", "maps", "town"]);
  const partly = oneOf(
    random,
    NAMES.filter((name) => name !== whole),
  );
  const both = (kind: "trash" | "undo"): readonly LossStep[] => [
    { kind, name: whole, what: "collection" },
    { kind, name: partly, what: 0 },
  ];
  return [both("trash"), [{ kind: "restart", at: oneOf(random, members) }, ...both("undo")]];
}

function damage(random: Random): Stages {
  const name = oneOf(random, NAMES);
  return [[{ kind: "damage", name }], [{ kind: "repair", name }]];
}

const rebuild = (): Stages => [[{ kind: "rebuild", at: FOUNDER }], changes("annals", "ledger")];

const upkeep = (random: Random, members: readonly number[]): Stages => [
  (["promote", "rotate-key"] as const).map((kind) => ({ kind, at: oneOf(random, members) })),
];

/** One command at each archive. */
function adoption(random: Random, members: readonly number[], at: number, lost: number): Stages {
  const remove = lost === DEFUNCT;
  const holders = members.filter((one) => one !== at && one !== lost);
  return [
    [{ kind: "adopt", at, lost, remove }],
    [
      { kind: "restart", at: oneOf(random, [at, ...holders]) },
      ...holders.map((holder): LossStep => ({ kind: "confirm", at: holder, lost, remove })),
    ],
  ];
}

/** The adopter is away during the owner's last changes. A mere substitute would be dropped meanwhile. */
function lossForGood(random: Random, members: readonly number[], keeps: Keeps): Stages {
  const others = [FOUNDER, WITNESS, RETURNER];
  const adopter = [oneOf(random, others), ...others].find((at) => keeps(at, "town") && keeps(at, "diaries")) ?? FOUNDER;
  return [
    [{ kind: "lose", at: adopter }, ...changes("town", "diaries")],
    [
      { kind: "lose", at: DEFUNCT },
      { kind: "return", at: adopter },
    ],
    ...adoption(random, members, adopter, DEFUNCT),
    changes("town", "diaries"),
  ];
}

function believedLoss(random: Random, members: readonly number[]): Stages {
  return [
    [{ kind: "lose", at: RETURNER }],
    ...adoption(random, members, oneOf(random, [FOUNDER, WITNESS]), RETURNER),
    changes("maps"),
    [
      { kind: "return", at: RETURNER },
      { kind: "request-takedown", name: "maps" },
      { kind: "confirm", at: RETURNER, lost: RETURNER, remove: false },
    ],
    [{ kind: "hand-back", name: "maps" }],
  ];
}

/** Every seed has all events, in its own order, and ends with an upload and a takedown in each collection. */
export function* lossStages(random: Random, keeps: Keeps): Generator<readonly LossStep[]> {
  const events = [deletion, damage, rebuild, upkeep, lossForGood, believedLoss]
    .map((event) => ({ event, rank: random() }))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ event }) => event);
  const membersAt = (index: number) => ARCHIVES.filter((at) => at !== DEFUNCT || index <= events.indexOf(lossForGood));
  yield changes(...NAMES);
  for (const [index, event] of events.entries()) yield* event(random, membersAt(index), keeps);
  yield changes(...NAMES);
}
