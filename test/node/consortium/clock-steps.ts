/**
 * Seeded steps that set the clock of an archive wrong and correct it, and how they are run. The models know nothing of
 * them: every claim must hold as if the clock had been right, also for the takedowns in between.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Member } from "./member.ts";
import { OWNER } from "./mirror-steps.ts";
import { MOVE_HOLDERS, MOVER } from "./move-model.ts";
import { filesOfRound, type MoveStep } from "./move-steps.ts";
import { RULED_PAGES } from "./rule-model.ts";
import { type RuleStep, WITHDRAWABLE } from "./rule-steps.ts";
import type { Surroundings } from "./surroundings.ts";

/** Peers accept versions that are up to two days ahead. */
const ERRORS_HOURS = [3, 240, 240] as const;
/** Lets the archive sign and offer its changes before the correction. */
const WRONG_MS = 2_000;

export interface ClockStep {
  readonly kind: "set-clock";
  readonly at: number;
  /** 0 corrects the clock. */
  readonly aheadHours: number;
  readonly withRestart: boolean;
}

export const isClockStep = (step: { readonly kind: string }): step is ClockStep => step.kind === "set-clock";

type Added = ClockStep | MoveStep | RuleStep;

/** In each round one clock is ahead, and at another time one is behind. One of them is the first archive's. Pure. */
export function withClockSteps<S>(
  rounds: readonly (readonly S[])[],
  random: () => number,
): readonly (readonly (S | Added)[])[] {
  const below = (count: number): number => Math.floor(random() * count);
  const oneOf = <T>(values: readonly T[]): T => values[below(values.length)] as T;
  const [first = [], ...later] = rounds;
  const wrongAt = (at: number, sign: number, takedowns: readonly Added[]): readonly Added[] => [
    { kind: "set-clock", at, aheadHours: sign * oneOf(ERRORS_HOURS), withRestart: random() < 0.5 },
    ...takedowns,
    { kind: "set-clock", at, aheadHours: 0, withRestart: random() < 0.5 },
  ];
  const mix = (round: readonly S[], number: number) => {
    const sign = oneOf([1, -1]);
    const periods = [
      wrongAt(OWNER, sign, [
        { kind: "ruled-withdraw", page: below(WITHDRAWABLE) },
        { kind: "ruled-set", access: "Public", excluded: [oneOf(RULED_PAGES)] },
      ]),
      wrongAt(oneOf([MOVER, MOVER, ...MOVE_HOLDERS]), -sign, [
        { kind: "move-out", box: "left", file: filesOfRound(number).spare, how: oneOf(["takedown", "page"]) },
      ]),
    ].map((steps) => ({ steps, after: below(round.length) }));
    return round.flatMap((step, index) => [
      step,
      ...periods.flatMap(({ steps, after }) => (after === index ? steps : [])),
    ]);
  };
  return [first, ...later.map(mix)];
}

export async function runClockStep(
  { aheadHours, withRestart }: ClockStep,
  member: Member,
  { setClock }: Surroundings,
): Promise<void> {
  if (setClock === undefined) return;
  if (aheadHours === 0) await delay(WRONG_MS);
  if (withRestart) await member.kill();
  setClock(member, aheadHours * 3_600_000);
  member.forgetLogin();
  await member.start();
}
