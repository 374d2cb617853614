/** Describes the mirrors of this archive on the status page, with the changes that wait for consent. */
import type { MirrorStatus } from "../../../contract/reports/mirror-status.ts";
import type { Mirrors } from "../../../federation/mirrors/follow/mirrors.ts";
import type { MirrorFiles } from "../../../federation/sync/mirrors/mirror-source.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { mirrorPath } from "../../../web/ui/paths.ts";
import { naming, shownName } from "../../../web/ui/slots.ts";
import {
  isProblem,
  type MirrorWithFiles,
  STATE_TEXTS,
  type StateItem,
  stepAt,
} from "../../operate/status/archive-state.ts";
import { copyLevel } from "../../operate/status/federation-items.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import { findingOf, type MirrorNames } from "./finding-items.ts";
import { MIRROR_TEXTS } from "./forms.ts";

interface MirrorNeeds {
  readonly mirrors: Pick<Mirrors, "list">;
  readonly mirrorFiles: (name: string) => Promise<MirrorFiles | undefined>;
}

export async function readMirrors(
  { mirrors, mirrorFiles }: MirrorNeeds,
  signal: AbortSignal,
  isCounted = true,
): Promise<MirrorWithFiles[]> {
  const all = await mirrors.list(signal, isCounted);
  return Promise.all(all.map(async ({ status }) => ({ status, files: await mirrorFiles(status.name) })));
}

/** Without their sizes: a poll that waits for those would be late once a minute, and report that as an error. */
export const mirrorProblems: ProblemSource<MirrorNeeds> = async (needs, { signal, language, state }) =>
  mirrorItems(await readMirrors(needs, signal, false), state().peerName, language).map(
    ({ facts: _facts, ...item }) => item,
  );

export function mirrorItems(
  mirrors: readonly MirrorWithFiles[],
  peerName: MirrorNames["peerName"],
  language: Language,
): readonly StateItem[] {
  const t = MIRROR_TEXTS[language];
  return mirrors.flatMap(({ status, files }) => {
    const named = {
      collection: status.name,
      name: t.heading(status.name),
      label: naming(t.heading, status.name),
      path: mirrorPath(status.name),
    };
    const consents = status.pending.map(
      ({ kind, summary }): StateItem => ({
        ...named,
        state: t.needsConsent,
        level: "consent-needed",
        reason: t.status.pending[kind],
        nextStep: stepAt(named.path, t.status.review),
        // One for each kind of change, however often the owner adds to it while it is pending.
        notice: {
          event: "consent-needed",
          key: `consent ${status.name} ${kind}`,
          text: `The owner of the mirror ${status.name} asks for your consent to ${summary}`,
        },
      }),
    );
    const facts = [
      t.size(status.files, status.bytes),
      status.dark ? t.dark : undefined,
      status.indexOnly ? t.indexOnly : undefined,
    ];
    const item = { ...named, facts, ...stateOf(status, files, language) };
    if (status.reason === undefined && files?.reason !== "refused") return [item, ...consents];
    const { text, detail } = findingOf(status, files, { peerName, titleOf: ({ name }) => shownName(name) }, language);
    return [{ ...item, reason: text, nextStep: detail }, ...consents];
  });
}

function stateOf(status: MirrorStatus, files: MirrorFiles | undefined, language: Language): Omit<StateItem, "name"> {
  const t = MIRROR_TEXTS[language];
  const { state, message, suspended } = status;
  if (state !== "Following") {
    // An unreachable owner is reported among the peers.
    const isExpected =
      message === undefined ||
      state === "Removed" ||
      state === "OwnerUnreachable" ||
      status.reason === "trashed" ||
      status.reason === "undeclared";
    return {
      state: t.states[state],
      level: isExpected ? "waiting" : "mirror-not-following",
      reason: message && inEnglish(message),
    };
  }
  if (suspended || files === undefined) return { state: suspended ? t.suspended : t.states[state], level: "waiting" };
  const copying = filesState(files, language);
  return { ...copying, reason: copying.reason ?? (message && inEnglish(message)) };
}

function filesState(files: MirrorFiles, language: Language): Omit<StateItem, "name"> {
  const { states, reasons, steps } = STATE_TEXTS[language].copies;
  const { reason } = files;
  const known: Partial<Record<NonNullable<typeof reason>, string>> = steps;
  const level = reason === "refused" && files.state === "Incomplete" ? "custodian-needed" : copyLevel(files);
  const nextStep = isProblem(level) ? ((reason && known[reason]) ?? steps.failed) : undefined;
  return { state: states[files.state], level, reason: reason && reasons[reason], nextStep };
}
