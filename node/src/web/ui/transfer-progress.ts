/** Shows the progress of the transfers of a policy or a mirror. Pure. */

import type { TransferProgress } from "../../contract/reports/transfer-progress.ts";
import { catalog } from "./catalog.ts";
import { joined } from "./elements.ts";
import { FORMATS } from "./formats.ts";
import { type Html, html } from "./html.ts";
import type { Language } from "./language.ts";

const TEXTS = catalog("transfers");

export function transferProgress(progress: TransferProgress, language: Language): Html {
  const { filesDone, filesLeft, bytesDone, bytesLeft, bytesPerSecond, remainingSeconds } = progress;
  const t = TEXTS[language];
  const { number, size } = FORMATS[language];
  const facts = joined([
    t.files(number(filesDone), number(filesDone + filesLeft)),
    t.bytes(size(bytesDone), size(bytesDone + bytesLeft)),
    `${size(bytesPerSecond)}/s`,
    remainingSeconds === undefined ? t.timeUnknown : t.left(timeText(remainingSeconds)),
  ]);
  const [done, left] = remainingSeconds === undefined ? [filesDone, filesLeft] : [bytesDone, bytesLeft];
  return html`<progress value="${String(done)}" max="${String(Math.max(1, done + left))}" aria-label="${t.label}"></progress> ${facts}`;
}

/** The units are the same in all languages. */
export function timeText(seconds: number): string {
  if (seconds < 60) return `${Math.max(1, seconds)} s`;
  const minutes = Math.ceil(seconds / 60);
  return minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
