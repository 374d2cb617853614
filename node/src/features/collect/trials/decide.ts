/** Carries out the buttons about trials, which the list of trials and the table of sites share. */
import type { FastifyRequest } from "fastify";
import { callsOf } from "../../calls.ts";
import type { TrialAction } from "./limits.ts";
import type { FeatureNeeds } from "./needs.ts";
import { TRIAL_OPERATIONS } from "./operations.ts";

const { call } = callsOf(TRIAL_OPERATIONS);
const NAMED_REFUSALS = 5;

interface Outcome {
  /** For how many trials the action was done. */
  readonly done: number;
  /** Why it was not done for the others. */
  readonly refusal: string | undefined;
}

interface Decided {
  readonly done: readonly unknown[];
  readonly refused: readonly { readonly name: string; readonly problem: string }[];
}

export async function decideTrials(
  options: Parameters<typeof call>[0] & FeatureNeeds,
  request: FastifyRequest,
  action: TrialAction,
  selection: { readonly collection: string; readonly names: string[] },
): Promise<Outcome> {
  return outcomeOf(await call(options, request, `trial-${action}`, selection));
}

export function outcomeOf({ done, refused }: Decided): Outcome {
  const named = refused.slice(0, NAMED_REFUSALS).map(({ name, problem }) => `${name}: ${problem}`);
  const more = refused.length > named.length ? ` (+${refused.length - named.length})` : "";
  return { done: done.length, refusal: named.length === 0 ? undefined : named.join("; ") + more };
}
