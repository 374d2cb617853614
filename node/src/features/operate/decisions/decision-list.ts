/** Gathers the decisions of several sources into one list. */
import { createHash } from "node:crypto";
import type { FastifyRequest } from "fastify";
import { messageOf } from "../../../contract/coded-error.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { languageOf } from "../../../web/requests/language.ts";
import { shownNamesOf } from "../../../web/requests/shown-names.ts";
import type { Problem } from "../status/problems.ts";
import type { Decision, DecisionQuery, DecisionSource, ListedDecision } from "./decision.ts";

export interface DecisionList {
  readonly decisions: readonly ListedDecision[];
  /** The sources that could not be read. Their decisions are missing. */
  readonly failures: readonly { readonly source: string; readonly message: string }[];
}

const SOURCE_MS = 5_000;

export function queryOf(request?: FastifyRequest): DecisionQuery {
  const signal = AbortSignal.timeout(SOURCE_MS);
  if (request === undefined) return { language: "en", nameOf: (stored) => stored, signal };
  return { language: languageOf(request), nameOf: shownNamesOf(request), signal };
}

/** It never rejects, so that one broken feature does not keep a user from deciding on a takedown. */
export async function gatherDecisions<Needs>(
  sources: Readonly<Record<string, DecisionSource<Needs>>>,
  needs: Needs,
  query: DecisionQuery,
): Promise<DecisionList> {
  const failures: DecisionList["failures"][number][] = [];
  const found = Object.entries(sources).map(async ([source, read]) => {
    try {
      return await unlessAborted(Promise.resolve(read(needs, query)), query.signal);
    } catch (error) {
      failures.push({ source, message: messageOf(error) });
      return [];
    }
  });
  return { decisions: (await Promise.all(found)).flat().map(withId), failures };
}

/** The id covers what the choices do, so an outdated page or command decides nothing. Peers must not find two alike. */
export function withId(decision: Decision): ListedDecision {
  const { kind, path, version, choices } = decision;
  const content = JSON.stringify([kind, path, version, choices.map(({ operation, input }) => [operation, input])]);
  return { ...decision, id: createHash("sha256").update(content).digest("hex").slice(0, 32) };
}

export function otherProblems(problems: readonly Problem[], { decisions }: DecisionList): readonly Problem[] {
  return problems.filter((problem) => !decisions.some(({ replaces }) => replaces?.(problem)));
}
