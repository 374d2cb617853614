/** Describes the node, its files, backups, certificates and open tasks for the status page. Pure. */
import { bucketMessage } from "../../contract/backup-messages.ts";
import { EXPORT_WARNING } from "../../contract/identity-export.ts";
import { REPLAY_MODES } from "../../contract/replay-mode.ts";
import { joined, urlText } from "../../web/ui/elements.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import { inEnglish, type Language } from "../../web/ui/language.ts";
import { viewLink } from "../../web/ui/paths.ts";
import { IDENTITY_PATH, TEXTS as IDENTITY_TEXTS } from "../identity/pages.ts";
import { WITHDRAWAL_REQUESTS_PATH } from "../withdrawal-requests/pages.ts";
import { STATE_TEXTS, type StateItem, type StatePage } from "./archive-state.ts";
import { commandsFor } from "./commands.ts";

/** Messages of the node and of the bucket include the next step. */
export function nodeItems({ status, owner }: StatePage, language: Language): readonly StateItem[] {
  const t = STATE_TEXTS[language].node;
  const { phase, objectStore } = status;
  // These have items of their own.
  const shownElsewhere = [EXPORT_WARNING, ...(bucketMessage(status.backup)?.split("; ") ?? [])];
  const message = status.message
    .split("; ")
    .filter((note) => !shownElsewhere.includes(note))
    .join("; ");
  const node: StateItem = {
    name: owner.archive,
    state: t.phases[phase],
    level: phase === "Serving" ? "good" : "waiting",
    facts: [t.id(urlText(status.nodeID)), t.version(status.version)],
    ...problemOf(message),
    isWarning: phase !== "Degraded",
  };
  if (objectStore === undefined) return [node];
  const { isWell } = objectStore;
  const checked = isWell === true ? t.available : t.unavailable;
  const bucket: StateItem = {
    name: t.bucket,
    state: isWell === undefined ? t.unchecked : checked,
    level: isWell === true ? "good" : "waiting",
    ...problemOf(objectStore.message),
  };
  return [node, bucket];
}

function problemOf(message = ""): Pick<StateItem, "level" | "reason"> | undefined {
  return message === "" ? undefined : { level: "attention", reason: inEnglish(message) };
}

export function damagedItems({ damaged, damagedFiles }: StatePage, language: Language): readonly StateItem[] {
  const { damaged: t, more } = STATE_TEXTS[language];
  const attention = { state: t.state, level: "attention" } as const;
  const items = damagedFiles.map(({ hash, filename, isMissing, collections }) => ({
    ...attention,
    state: isMissing ? t.missing : t.state,
    name: filename ?? `${hash.slice(0, 16)}…`,
    facts: [...collections.map((name) => viewLink(name, language)), joined(["SHA-256", urlText(hash)], " ")],
    reason: isMissing ? t.missingReason : t.reason,
    nextStep: t.step,
  }));
  const omitted = damaged.length - damagedFiles.length;
  return omitted === 0
    ? items
    : [...items, { ...attention, name: more(omitted), state: t.either, nextStep: t.moreStep }];
}

export function backupItems(page: StatePage, language: Language): readonly StateItem[] {
  const { problem, uncontinued = [] } = page.status.backup ?? {};
  const t = STATE_TEXTS[language].backup;
  const bucket: StateItem = {
    name: t.bucket,
    state: t.unusable,
    level: "attention",
    ...problemOf(problem),
    nextStep: t.bucketStep,
  };
  const earlier = uncontinued.map(
    ({ backup, archive, files }): StateItem => ({
      name: backup,
      state: t.uncontinued,
      level: "attention",
      facts: [t.files(FORMATS[language].number(files))],
      reason: t.uncontinuedReason,
      nextStep: t.uncontinuedStep,
      command: commandsFor(page.owner).resolveBackup(backup, archive),
    }),
  );
  return [...(problem === undefined ? [] : [bucket]), ...earlier, ...latestBackupItems(page, language)];
}

function latestBackupItems({ status: { backup }, owner }: StatePage, language: Language): readonly StateItem[] {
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
  const problem = problemOf(message);
  if (result !== "Failed" && problem === undefined)
    return [{ ...item, level: result === undefined ? "waiting" : "good" }];
  return [{ ...item, ...problem, level: "attention", nextStep: t.step, command: commandsFor(owner).backUp }];
}

/** Automatic renewal happens weeks earlier. */
const EXPIRY_WARNING_MS = 7 * 24 * 3_600_000;

export function certificateItems({ status, owner, nowMs }: StatePage, language: Language): readonly StateItem[] {
  const t = STATE_TEXTS[language].certificates;
  const itemOf = (name: string, notAfter: string): StateItem => {
    const remainingMs = Date.parse(notAfter) - nowMs;
    const facts = [t.until(FORMATS[language].date(notAfter))];
    if (remainingMs > EXPIRY_WARNING_MS) return { name, state: t.valid, level: "good", facts };
    return {
      name,
      state: remainingMs > 0 ? t.expiring : t.expired,
      level: "attention",
      isWarning: remainingMs > 0,
      facts,
      reason: t.reason,
      nextStep: owner.kind === "kubernetes" ? t.stepInKubernetes : t.step,
      command: commandsFor(owner).diagnoseNode,
    };
  };
  return [itemOf(t.tls, status.certificate.notAfter), itemOf(t.delegation, status.delegationNotAfter)];
}

/** Tasks that are handled on other pages. */
export function taskItems(page: StatePage, language: Language): readonly StateItem[] {
  const t = STATE_TEXTS[language].tasks;
  const { undecidedRequests, failedCrawls, unusableSessions } = page;
  const requests = task(t.requests, t.undecided(undecidedRequests), WITHDRAWAL_REQUESTS_PATH, t.requestsStep);
  const { card, status: key } = IDENTITY_TEXTS[language];
  const keyExport = { ...task(card.title, key.notExported, IDENTITY_PATH, key.step), reason: key.reason };
  return [
    ...(page.identityExport?.isDue === true ? [{ ...keyExport, isWarning: true }] : []),
    ...(undecidedRequests === 0 ? [] : [{ ...requests, isWarning: true }]),
    ...failedCrawls.map((name) => failedCrawlItem(name, language)),
    ...unusableSessions.map((name) => task(t.session(name), t.sessionUnusable, "/crawls/sessions", t.sessionStep)),
  ];
}

export function failedCrawlItem(name: string, language: Language): StateItem {
  const t = STATE_TEXTS[language].tasks;
  return task(t.crawl(name), t.crawlFailed, "/crawls", t.crawlStep);
}

function task(name: string, state: string, path: string, step: string): StateItem {
  return { name, state, level: "attention", nextStep: html`<a href="${path}">${step}</a>` };
}

/** How readers on other machines see archived pages, and what the next better mode needs. */
export function replayItems({ status }: StatePage, language: Language): readonly StateItem[] {
  const t = STATE_TEXTS[language].replay;
  const mode = REPLAY_MODES.find((known) => known === status.replayMode) ?? "Rewriting";
  return [{ name: t.readers, level: mode === "Rewriting" ? "waiting" : "good", ...t.modes[mode] }];
}
