/** Says in one sentence what has happened to a mirror, and then what that means for its files. Pure. */

import type { MirrorStatus } from "../../../contract/reports/mirror-status.ts";
import type { MirrorFiles } from "../../../federation/sync/mirrors/mirror-source.ts";
import type { Texts } from "../../../web/ui/catalog.ts";
import { joined } from "../../../web/ui/elements.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { isProblem, STATE_TEXTS } from "../../operate/status/archive-state.ts";
import { copyLevel } from "../../operate/status/federation-items.ts";
import { MIRROR_TEXTS } from "./forms.ts";

export interface MirrorNames<Title extends Part = string> {
  readonly peerName: (nodeId: string) => string;
  readonly titleOf: (status: MirrorStatus) => Title;
}

export function mirrorNames(peerName: MirrorNames["peerName"], nameOf: (stored: string) => string): MirrorNames {
  // In a conflict, the local name belongs to another collection.
  return { peerName, titleOf: ({ name, collection, state }) => (state === "Conflict" ? collection : nameOf(name)) };
}

/** The owner and the collection, for a sentence. Peers choose both names, in any script. */
export function partiesOf(status: MirrorStatus, names: MirrorNames<Part>, language: Language): readonly [Html, Html] {
  const title = MIRROR_TEXTS[language].quoted(html`<bdi>${names.titleOf(status)}</bdi>`);
  return [html`<b><bdi>${names.peerName(status.peer)}</bdi></b>`, title];
}

type Situation = keyof Texts["mirrors"]["findings"];

interface Finding {
  readonly level: "good" | "waiting" | "attention";
  readonly text: Html;
  readonly detail: Part;
}

/** These need no action here. */
const EXPECTED: readonly Situation[] = [
  "Waiting",
  "Removed",
  "trashed",
  "undeclared",
  "standby",
  "suspended",
  "copying",
  "Following",
];

export function findingOf(
  status: MirrorStatus & { readonly isStandby?: boolean },
  files: MirrorFiles | undefined,
  names: MirrorNames<Part>,
  language: Language,
): Finding {
  const t = MIRROR_TEXTS[language];
  const situation = situationOf(status, files);
  const text = t.findings[situation](...partiesOf(status, names, language));
  if (situation === "current") return { level: "good", text, detail: t.advice.current };
  const level = EXPECTED.includes(situation) ? "waiting" : "attention";
  if (situation === "copying" || situation === "stuck") return { level, text, detail: obstacleOf(files, language) };
  const advice: Partial<Record<Situation, string>> = t.advice;
  const kept = status.files > 0 && status.indexOnly !== true ? t.kept(status.files) : undefined;
  return {
    level,
    text,
    detail: joined([kept, advice[situation] ?? (status.message && inEnglish(status.message))], " "),
  };
}

function situationOf(status: Parameters<typeof findingOf>[0], files: MirrorFiles | undefined): Situation {
  const { state, reason, suspended, isStandby } = status;
  if (state !== "Following") return reason ?? state;
  if (suspended) return isStandby === true ? "standby" : "suspended";
  if (reason !== undefined || files === undefined) return reason ?? state;
  return situationOfFiles(files);
}

function situationOfFiles(files: MirrorFiles): Situation {
  if (files.reason === "refused") return files.state === "Incomplete" ? "some-refused" : "Refused";
  if (isProblem(copyLevel(files))) return "stuck";
  return files.state === "Synced" ? "current" : "copying";
}

function obstacleOf(files: MirrorFiles | undefined, language: Language): Part {
  const { reasons, steps } = STATE_TEXTS[language].copies;
  const known: Partial<Record<keyof typeof reasons, string>> = steps;
  return files?.reason && joined([reasons[files.reason], known[files.reason]], " ");
}

/** Whether the owner may be gone. The operation asks it, and refuses if it is not. */
export function mayBeOrphaned({ state, reason, indexOnly, version }: MirrorStatus): boolean {
  if (indexOnly === true || version === undefined) return false;
  if (reason === "owner-left") return true;
  return state === "OwnerUnreachable" || state === "Removed" || (state === "Refused" && reason === undefined);
}
