/** Formats the copy map for a terminal. Pure. */

import {
  COPY_STATES,
  type CopyHolder,
  type CopyIndex,
  type CopyLevel,
  type FileCopies,
} from "../../contract/reports/copy-map.ts";
import { safetyAdvice, safetyLabel } from "../../features/federate/copies/safety-items.ts";
import type { CollectionCopies } from "../../features/federate/copies/service.ts";
import { safetyIn } from "../../model/collections/read-safety.ts";
import { catalog } from "../../web/ui/catalog.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { printable } from "../printable.ts";
import { tableOf } from "../table.ts";

const { size } = FORMATS.en;

const known = (value: number | string | undefined): string => String(value ?? "-");
const minute = (time: string | undefined): string => known(time && `${time.slice(0, 16)}Z`);

export const holderName = ({ name, nodeId, isSelf }: CopyHolder | CopyIndex): string =>
  `${isSelf ? "this archive" : printable(name)} [${nodeId.slice(0, 8)}]`;

export function overviewText(maps: readonly CollectionCopies[]): string {
  const held = ({ name, isSelf, state, verified }: CopyHolder) =>
    `${isSelf ? "this archive" : printable(name)} (${state === "current" ? verified.files : state})`;
  return tableOf(maps, {
    COLLECTION: ({ summary }) => `${summary.collection}${summary.isMirror ? " (mirror)" : ""}`,
    STATE: ({ summary }) => summary.state,
    FILES: ({ summary }) => summary.files,
    SIZE: ({ summary: { bytes } }) => (bytes === undefined ? "-" : size(bytes)),
    COPIES: ({ summary }) => summary.fewestCopies,
    MINIMUM: ({ summary }) => summary.minCopies,
    "AT RISK": ({ summary }) => summary.filesAtRisk,
    SAFETY: ({ summary }) => safetyIn(summary).state,
    "HOLDERS (VERIFIED FILES)": ({ holders }) => holders.map(held).join(", "),
  });
}

export function mapText({ summary, verified, holders, indexes, transfers }: CollectionCopies): string {
  const { collection, state, minCopies, filesAtRisk } = summary;
  const finding = summary.isUnconfirmed ? catalog("copies").en.findings.unconfirmed : COPY_STATES[state];
  const safety = safetyIn(summary);
  const verdict = [`${safetyLabel(safety, "en")}.`, safetyAdvice(safety, "en")].filter(Boolean).join(" ");
  const heading = `${collection}: ${finding}\n${printable(verdict)}\nminimum: ${known(minCopies)}, files at risk: ${known(filesAtRisk)}\n`;
  const levels = tableOf<CopyLevel>(verified, {
    "VERIFIED COPIES": "copies",
    FILES: "files",
    SIZE: ({ bytes }) => size(bytes),
  });
  const running = tableOf(transfers, {
    TRANSFER: ({ kind, name }) => `${kind} ${printable(name)}`,
    FILES: ({ filesDone, filesLeft }) => `${filesDone} of ${filesDone + filesLeft}`,
    SIZE: ({ bytesDone, bytesLeft }) => `${size(bytesDone)} of ${size(bytesDone + bytesLeft)}`,
    RATE: ({ bytesPerSecond }) => `${size(bytesPerSecond)}/s`,
    "TIME LEFT": ({ remainingSeconds }) =>
      remainingSeconds === undefined ? "-" : `about ${Math.ceil(remainingSeconds / 60)} min`,
  });
  const parts = [
    heading,
    verified.length > 0 && levels,
    holderTable(holders),
    indexes !== undefined && indexTable(indexes),
    transfers.length > 0 && running,
  ];
  return parts.filter((part) => part !== false).join("\n");
}

function holderTable(holders: readonly CopyHolder[]): string {
  return tableOf(holders, {
    HOLDER: holderName,
    STATE: "state",
    CLAIMED: ({ claimed }) => claimed.files,
    VERIFIED: ({ verified }) => verified.files,
    DAMAGED: ({ damaged }) => damaged.files,
    "LAST VERIFIED": ({ lastVerifiedAt }) => minute(lastVerifiedAt),
    "AUDITS PASSED": ({ audits }) => audits?.confirmed.files,
    FAILED: ({ audits }) => audits?.failedFiles,
    ...shortageColumn(holders),
  });
}

type Stoppable = Pick<CopyHolder, "shortage">;
const SHORTAGE_TEXTS = { "collection-quota": "its quota is reached", "disk-reserve": "its volume is full" };

export function shortageColumn(holders: readonly Stoppable[]): Record<string, (holder: Stoppable) => string> {
  if (holders.every(({ shortage }) => shortage === undefined)) return {};
  return { STOPPED: ({ shortage }) => (shortage === undefined ? "-" : SHORTAGE_TEXTS[shortage]) };
}

function indexTable(indexes: readonly CopyIndex[]): string {
  return tableOf(indexes, {
    "INDEX ONLY, NO COPY": holderName,
    REACHABLE: ({ isReachable }) => (isReachable ? "yes" : "no"),
    INDEXED: "files",
    MISSING: "missingFiles",
  });
}

/** @param files - of the whole collection */
export function verificationText(holders: readonly CopyHolder[], files = 0): string {
  return tableOf(holders, {
    HOLDER: holderName,
    VERIFICATION: ({ state, verification }) => (state === "unreachable" ? state : known(verification?.state)),
    CHECKED: ({ verification: run }) => run && `${run.checked.files} of ${run.total.files}`,
    "MISSING OR DAMAGED": ({ verification }) => verification?.damagedFiles,
    "NOT COPIED": ({ claimed }) => Math.max(0, files - claimed.files),
  });
}

export const AT_RISK_HEADING = `${"HASH".padEnd(64)}  COPIES  SIZE        NAME\n`;

/** Columns have fixed widths, because the list is printed page by page. */
export function atRiskLine({ hash, verifiedBy, filename = "-", ...file }: FileCopies): string {
  return `${hash}  ${String(verifiedBy.length).padEnd(6)}  ${size(file.size).padEnd(10)}  ${printable(filename)}\n`;
}
