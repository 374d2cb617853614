/**
 * Reports the erasures of pages that are stalled or have lost a rewritten file. They appear among the archive's problems and,
 * where an administrator can resolve them with one choice, among the pending decisions.
 */
import type { ErasureStatus } from "../../../../model/takedowns/page-erasure.ts";
import type { Language } from "../../../../web/ui/language.ts";
import type { Decision, DecisionSource } from "../../../operate/decisions/decision.ts";
import type { ProblemSource } from "../../../operate/status/problems.ts";
import type { Services } from "../../../services.ts";
import { someOf } from "./effects.ts";
import { ERASURE_TEXTS, obstacleText } from "./obstacle-items.ts";

type Needs = Pick<Services, "erasures">;

const MAX_NAMED = 5;
/** The most files that one call of `collection-recover` accepts. */
const MAX_RECOVERED = 1_000;

const pathOf = (collection: string): string => `/withdraw-page?collection=${encodeURIComponent(collection)}`;

const causesOf = (obstacles: ErasureStatus["obstacles"], language: Language): string =>
  obstacles
    .slice(0, MAX_NAMED)
    .map((one) => obstacleText(one, language))
    .join(" ");

const missingCopiesOf = ({ erasures }: Needs) =>
  Map.groupBy(erasures.missingCopies(), ({ collection = "" }) => collection);

/** Lists the problems with erasures of pages. A problem names an erasure by its id, because the page's address can be sensitive. */
export const erasureProblems: ProblemSource<Needs> = ({ erasures }, { language }) => {
  const { name, states } = ERASURE_TEXTS[language];
  const stalled = erasures.list().filter(({ isStalled }) => isStalled);
  return [
    ...Array.from(missingCopiesOf({ erasures }), ([collection, missing]) => ({
      ...{ collection, name: collection, path: pathOf(collection), state: states.incomplete },
      level: "erasure-copy-missing" as const,
      reason: causesOf(missing, language),
    })),
    ...stalled.map(({ collection, id, state, obstacles }) => ({
      ...{ collection, name: name(id), path: pathOf(collection), state: states[state] },
      level: "erasure-stalled" as const,
      reason: causesOf(obstacles, language),
    })),
  ];
};

export const erasureDecisions: DecisionSource<Needs> = ({ erasures }, { language, nameOf }) => {
  const { recover, skip } = ERASURE_TEXTS[language];
  const stalled = erasures.list().filter(({ isStalled }) => isStalled);
  const decisions: Decision[] = [];
  for (const [name, missing] of missingCopiesOf({ erasures })) {
    const files = missing.slice(0, MAX_RECOVERED).map(({ hash }) => hash);
    decisions.push({
      kind: "erasure-copy",
      subject: nameOf(name),
      path: pathOf(name),
      happened: recover.happened(nameOf(name)),
      follows: recover.follows,
      choices: [{ name: "recover", label: recover.label, operation: "collection-recover", input: { name, files } }],
    });
  }
  for (const { collection, id, address, obstacles, skipsHolders } of stalled) {
    const holders = obstacles.filter(({ kind }) => kind === "holder");
    if (holders.length === 0 || skipsHolders) continue;
    const input = { collection, id };
    decisions.push({
      kind: "erasure-holders",
      subject: address,
      path: pathOf(collection),
      happened: `${skip.happened(address)} ${causesOf(holders, language)}`,
      follows: skip.follows,
      choices: [{ name: "skip", label: skip.label, operation: "erasure-skip-holders", input, isDestructive: true }],
    });
  }
  return [...decisions, ...stalled.flatMap((erasure) => confirmationOf(erasure, language) ?? [])];
};

/** For an erasure that goes on when it is requested again. */
function confirmationOf(erasure: ErasureStatus, language: Language): Decision | undefined {
  const { collection, address, from, to, reason, obstacles } = erasure;
  const waiting = obstacles.filter(({ kind }) => kind === "unconfirmed" || kind === "other-history");
  if (waiting.length === 0) return undefined;
  const isInherited = waiting.some(({ kind }) => kind === "other-history");
  const { happened, follows, label } = ERASURE_TEXTS[language][isInherited ? "confirm" : "extend"];
  const named = someOf(waiting.map(({ subject, hash }) => subject ?? hash ?? ""));
  const input = { collection, address, ...(from && { from }), ...(to && { to }), reason };
  return {
    kind: isInherited ? "erasure-inherited" : "erasure-attached",
    subject: address,
    path: pathOf(collection),
    happened: happened(address),
    follows: follows(named),
    choices: [{ name: "erase", label, operation: "erase-page", input, question: "erasePage", isDestructive: true }],
  };
}
