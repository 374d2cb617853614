/** What the list of sources says about files that stay in place. Pure. */

import type { InPlaceStatus } from "../../../contract/reports/in-place-status.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import type { ListedEntry } from "../../../web/ui/entries.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { timeText } from "../../../web/ui/transfer-progress.ts";

const TEXTS = catalog("sources");

/** @returns `undefined` if the state of the last check says it all */
export function inPlaceState(status: InPlaceStatus, language: Language): ListedEntry["state"] {
  const { states } = TEXTS[language].inPlace;
  if (status.unreachable !== undefined) return { text: states.unreachable, level: "attention" };
  if (status.pendingFiles > 0) return { text: states.loading, level: "waiting" };
  if (status.copy?.problem !== undefined) return { text: states.copyFailed, level: "attention" };
  return status.copy !== undefined && status.files > 0 ? { text: states.copying, level: "waiting" } : undefined;
}

/** One line each. */
export function inPlaceFacts(status: InPlaceStatus, language: Language): readonly (readonly Part[])[] {
  const t = TEXTS[language].inPlace;
  const { growingFiles, changedFiles, missingFiles } = status;
  const flawed = [
    changedFiles > 0 ? t.changed(changedFiles) : undefined,
    missingFiles > 0 ? t.missing(missingFiles) : undefined,
    growingFiles > 0 ? t.growing(growingFiles) : undefined,
  ].filter((text) => text !== undefined);
  return [status.pendingFiles > 0 ? loadProgress(status, language) : holdings(status, language), flawed].filter(
    (line) => line.length > 0,
  );
}

/** What the problems mean for readers, and what to do. */
export function inPlaceAdvice({ unreachable, changedFiles, missingFiles }: InPlaceStatus, language: Language): Part[] {
  const t = TEXTS[language].inPlace;
  return [...(unreachable === undefined ? [] : [t.outage]), ...(changedFiles + missingFiles > 0 ? [t.lost] : [])];
}

function loadProgress(status: InPlaceStatus, language: Language): readonly Part[] {
  const t = TEXTS[language].inPlace;
  const { number, size } = FORMATS[language];
  const { files, bytes, pendingFiles, pendingBytes } = status;
  const total = bytes + pendingBytes;
  return [
    html`<progress value="${String(bytes)}" max="${String(Math.max(1, total))}" aria-label="${t.progress}"></progress> ${t.indexed(number(files), number(files + pendingFiles))}`,
    t.share(size(bytes), size(total)),
    timeLeft(status.remainingSeconds, language),
  ];
}

function holdings(
  { files, bytes, copy, changedFiles, missingFiles, unreachable }: InPlaceStatus,
  language: Language,
): readonly Part[] {
  const t = TEXTS[language].inPlace;
  const size = FORMATS[language].size(bytes);
  if (copy === undefined) return [t.served(files, size)];
  if (files > 0) return [t.toCopy(files, size), timeLeft(copy.remainingSeconds, language)];
  return changedFiles + missingFiles > 0 || unreachable !== undefined ? [] : [t.copied];
}

function timeLeft(seconds: number | undefined, language: Language): string {
  return seconds === undefined ? TEXTS[language].inPlace.timeUnknown : TEXTS[language].inPlace.left(timeText(seconds));
}
