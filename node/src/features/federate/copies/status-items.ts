/** The copies of the collections, for the status and the problems of the archive. */

import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import type { Mirrors } from "../../../federation/mirrors/follow/mirrors.ts";
import { lacksCopies, missesTarget, needsHelp, safetyIn } from "../../../model/collections/read-safety.ts";
import type { Language } from "../../../web/ui/language.ts";
import { copiesPath } from "../../../web/ui/paths.ts";
import { naming } from "../../../web/ui/slots.ts";
import type { StateItem } from "../../operate/status/archive-state.ts";
import { absenceOf, originOf } from "../../operate/status/cause-items.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import { COPY_TEXTS, findingOf, levelOf } from "./map-items.ts";
import { safetyAdvice, safetyLabel } from "./safety-items.ts";
import type { CopyService } from "./service.ts";

export function ownCopyItems(summaries: readonly CopySummary[], language: Language): readonly StateItem[] {
  const own = summaries.filter(
    ({ isMirror, minCopies, files = 0 }) => !isMirror && (minCopies !== undefined || files > 0),
  );
  return own.map((summary) => itemOf(summary, language));
}

interface CopyNeeds {
  readonly copies: Pick<CopyService, "summaries">;
  readonly mirrors: Pick<Mirrors, "list">;
}

/** Of the collections and mirrors that need help. The group reports those that are orphaned. */
export const copyProblems: ProblemSource<CopyNeeds> = async ({ copies, mirrors }, { language, signal }) => {
  const red = copies.summaries().filter(needsHelp);
  const all = red.some(({ isMirror }) => isMirror) ? await mirrors.list(signal, false) : [];
  const lowered = new Set(
    all.flatMap(({ status }) => (status.pending.some(({ kind }) => kind === "fewerCopies") ? status.name : [])),
  );
  const shortages = red.filter(lacksCopies).map((summary) => ({
    ...itemOf(summary, language),
    ...(lowered.has(summary.collection) && { nextStep: COPY_TEXTS[language].advice.lowered(summary.collection) }),
  }));
  const takedowns = red
    .filter(awaitsTakedown)
    .map((summary): StateItem => ({ ...itemOf(summary, language), level: "takedown-unconfirmed", reason: undefined }));
  const belowTarget = red
    .filter(missesTarget)
    .map((summary): StateItem => ({ ...itemOf(summary, language), level: "copies-below-target" }));
  return [...takedowns, ...shortages, ...belowTarget];
};

const awaitsTakedown = ({ safety }: CopySummary): boolean => safety?.cause === "takedown-unconfirmed";

function itemOf(summary: CopySummary, language: Language): StateItem {
  const { title } = COPY_TEXTS[language];
  const { collection, state, isMirror, absentHolders = [] } = summary;
  const [safety, level] = [safetyIn(summary), levelOf(summary)];
  const ofOwner = state === "Unattainable" ? "copies-unattainable" : "copies-too-few";
  const absent = absentHolders.find((one) => one.state === "unreachable" && one.nodeId === safety.actor?.nodeId);
  const [finding, step] = [findingOf(summary, language), safetyAdvice(safety, language)];
  const item = {
    collection,
    name: title(collection),
    label: naming(title, collection),
    path: copiesPath(collection),
    state: safetyLabel(safety, language),
  };
  if (level !== "attention") return { ...item, level, reason: step ?? finding };
  return {
    ...{ ...item, reason: finding, nextStep: step },
    level: isMirror ? "mirror-at-risk" : ofOwner,
    origin: absent === undefined ? originOf(safety, collection) : absenceOf(absent.nodeId),
  };
}
