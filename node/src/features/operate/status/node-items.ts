/** Describes the node, its files, backups and keys for the status page and the list of problems. Pure. */

import type { AdminBackup } from "../../../contract/admin/admin-api.ts";
import { REPLAY_MODES } from "../../../contract/config/replay-mode.ts";
import type { IdentityExportState } from "../../../contract/identity/identity-export.ts";
import { joined, urlText } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { viewLink } from "../../../web/ui/paths.ts";
import { IDENTITY_PATH, TEXTS as IDENTITY_TEXTS } from "../identity/pages.ts";
import { type Damage, type FederationState, STATE_TEXTS, type StateItem, stepAt } from "./archive-state.ts";
import { damageOf } from "./cause-items.ts";
import { commandsFor } from "./commands.ts";

export function nodeItem({ status, owner }: FederationState, language: Language): StateItem {
  const t = STATE_TEXTS[language].node;
  return {
    name: owner.archive,
    state: t.phases[status.phase],
    level: status.phase === "Serving" ? "good" : "waiting",
    facts: [t.id(urlText(status.nodeID)), t.version(status.version)],
  };
}

export function volumeItems({ status }: FederationState, language: Language): readonly StateItem[] {
  const { areas, node } = STATE_TEXTS[language];
  return status.lowVolumeBytes === undefined
    ? []
    : [{ name: areas.storage, state: node.nearlyFull, level: "volume-low" }];
}

export function bucketItems(
  { status: { objectStore }, folders }: FederationState,
  language: Language,
): readonly StateItem[] {
  if (objectStore === undefined) return [];
  const t = STATE_TEXTS[language].node;
  const { isWell, message } = objectStore;
  const checked = isWell === true ? t.available : t.unavailable;
  const item = {
    name: folders?.files === undefined ? t.bucket : t.folder,
    state: isWell === undefined ? t.unchecked : checked,
    reason: reasonOf(message),
  };
  if (message || isWell === false) return [{ ...item, level: "bucket-failing" }];
  return [{ ...item, level: isWell === true ? "good" : "waiting" }];
}

const reasonOf = (message: string | undefined) => (message ? inEnglish(message) : undefined);

export function damagedItems({ count, files }: Damage, language: Language): readonly StateItem[] {
  const { damaged: t, more } = STATE_TEXTS[language];
  const attention = { state: t.state, level: "file-damaged" } as const;
  const items = files.map(({ hash, filename, isMissing, collections }) => ({
    ...attention,
    state: isMissing ? t.missing : t.state,
    origin: damageOf(collections[0]),
    name: filename ?? `${hash.slice(0, 16)}…`,
    facts: [...collections.map((name) => viewLink(name, language)), joined(["SHA-256", urlText(hash)], " ")],
    reason: isMissing ? t.missingReason : t.reason,
    nextStep: t.step,
  }));
  const omitted = count - files.length;
  return omitted === 0
    ? items
    : [...items, { ...attention, name: more(omitted), state: t.either, nextStep: t.moreStep }];
}

export function backupItems(page: FederationState, language: Language): readonly StateItem[] {
  const { backup: report = {} } = page.status;
  const { problem, uncontinued = [] } = report;
  const t = STATE_TEXTS[language].backup;
  const event = "backup-failed";
  const bucket: StateItem = {
    name: page.folders?.backups === undefined ? t.bucket : t.folder,
    state: t.unusable,
    level: "backup-bucket-unusable",
    reason: reasonOf(problem),
    nextStep: t.bucketStep,
    notice: failureNotice(report) ?? { event, key: "backup bucket", text: `Backups will fail: ${problem}` },
  };
  const earlier = uncontinued.map(
    ({ backup, archive, files }): StateItem => ({
      name: backup,
      state: t.uncontinued,
      level: "backup-uncontinued",
      facts: [t.files(FORMATS[language].number(files))],
      reason: t.uncontinuedReason,
      nextStep: t.uncontinuedStep,
      command: commandsFor(page.owner).resolveBackup(backup, archive),
      alternativeCommand: commandsFor(page.owner).supersedeBackup?.(backup),
      notice: {
        event,
        key: `uncontinued backup ${backup}`,
        text: `The archive does not continue its backup ${backup} with ${files} files: see its status page`,
      },
    }),
  );
  return [
    ...(problem === undefined ? [] : [bucket]),
    ...earlier,
    ...latestBackupItems(page, language),
    ...drillItems(page, language),
  ];
}

function latestBackupItems({ status: { backup }, owner }: FederationState, language: Language): readonly StateItem[] {
  if (backup === undefined) return [];
  const t = STATE_TEXTS[language].backup;
  const { dateTime } = FORMATS[language];
  const { begun, result, lastSuccess, message } = backup;
  const unfinished = begun === undefined ? t.none : t.running;
  const item = {
    name: t.name,
    state: result === undefined ? unfinished : t.results[result],
    facts: [
      begun === undefined ? undefined : t.begun(dateTime(begun)),
      lastSuccess === undefined || lastSuccess === begun ? undefined : t.lastSuccess(dateTime(lastSuccess)),
    ],
  };
  if (result !== "Failed" && !message) return [{ ...item, level: result === undefined ? "waiting" : "good" }];
  // An unusable destination is the one problem, because no backup can succeed before it is repaired.
  if (result === "Failed" && backup.problem !== undefined) return [{ ...item, level: "waiting" }];
  const notice = failureNotice(backup);
  const command = commandsFor(owner).backUp;
  return [{ ...item, level: "backup-failed", reason: reasonOf(message), nextStep: t.step, command, notice }];
}

function drillItems({ status: { backup } }: FederationState, language: Language): readonly StateItem[] {
  if (backup === undefined) return [];
  const { drill: t, none, results } = STATE_TEXTS[language].backup;
  if (backup.drill === undefined) return [{ name: t.name, state: none, level: "waiting" }];
  const { dateTime, number, size } = FORMATS[language];
  const { time, result, message, lastSuccess: shown } = backup.drill;
  const facts = shown && [
    t.shown(dateTime(shown.time), dateTime(shown.backup)),
    t.sample(number(shown.sample.length), number(shown.files), size(shown.sampledBytes)),
    t.replayed(number(shown.replayedCaptures)),
  ];
  const item = { name: t.name, state: result === "Untested" ? t.untested : results[result], facts: facts ?? [] };
  if (result === "Untested")
    return [{ ...item, level: "backup-untested", reason: reasonOf(message), nextStep: t.step }];
  if (result === "Succeeded") return [{ ...item, level: "good" }];
  if (message !== undefined && message === backup.problem) return [{ ...item, level: "waiting" }];
  const notice = { event: "backup-failed", key: `drill ${time}`, text: `A restore drill failed: ${message}` } as const;
  return [{ ...item, level: "backup-drill-failed", reason: reasonOf(message), nextStep: t.step, notice }];
}

function failureNotice({ result, begun = "", message = "see the log of the node" }: AdminBackup): StateItem["notice"] {
  if (result !== "Failed") return undefined;
  return { event: "backup-failed", key: `backup ${begun}`, text: `A backup failed: ${message}` };
}

/** Automatic renewal happens weeks earlier. */
const EXPIRY_WARNING_MS = 7 * 24 * 3_600_000;

export function certificateItems({ status, owner, nowMs }: FederationState, language: Language): readonly StateItem[] {
  const t = STATE_TEXTS[language].certificates;
  const itemOf = (name: string, notAfter: string): StateItem => {
    const remainingMs = Date.parse(notAfter) - nowMs;
    const facts = [t.until(FORMATS[language].date(notAfter))];
    if (remainingMs > EXPIRY_WARNING_MS) return { name, state: t.valid, level: "good", facts };
    return {
      name,
      state: remainingMs > 0 ? t.expiring : t.expired,
      level: remainingMs > 0 ? "certificate-expiring" : "certificate-expired",
      facts,
      reason: t.reason,
      nextStep: owner.kind === "kubernetes" ? t.stepInKubernetes : t.step,
      command: commandsFor(owner).diagnoseNode,
    };
  };
  return [itemOf(t.tls, status.certificate.notAfter), itemOf(t.delegation, status.delegationNotAfter)];
}

export function identityItems({ isDue }: IdentityExportState, language: Language): readonly StateItem[] {
  if (!isDue) return [];
  const { card, status: t } = IDENTITY_TEXTS[language];
  const nextStep = stepAt(IDENTITY_PATH, t.step);
  return [{ name: card.title, state: t.notExported, level: "identity-not-exported", reason: t.reason, nextStep }];
}

/** How readers on other machines see archived pages, and what the next better mode needs. */
export function replayItems({ status }: FederationState, language: Language): readonly StateItem[] {
  const t = STATE_TEXTS[language].replay;
  const mode = REPLAY_MODES.find((known) => known === status.replayMode) ?? "Rewriting";
  return [{ name: t.readers, level: mode === "Rewriting" ? "waiting" : "good", ...t.modes[mode] }];
}
