/** Completes the crawls of the settings model with the content of their seed files, and says what keeps one from running. */

import { hash } from "node:crypto";
import { readFile, stat } from "node:fs/promises";
import type { Entry } from "../../../archive/settings/settings.ts";
import { EncodingError } from "../../../contract/input/saved-text.ts";
import { typesPassword } from "../../../contract/reports/step-texts.ts";
import { patternProblem } from "../../../platform/config/url-patterns.ts";
import { EXACT, exactStats } from "../../../platform/files/exact-stats.ts";
import { scheduleProblem } from "../../../platform/scheduling/schedule.ts";
import { formerGuess, inUnicode, needsEncoding, unpacked } from "../../../platform/url-lists/list-encoding.ts";
import { AS_SEEDS, readUrlFile } from "../../../platform/url-lists/url-list.ts";
import { isZip } from "../../../platform/url-lists/zip-in-memory.ts";
import type { CrawlObstacle, CrawlSettings } from "../crawl-service.ts";
import { hasSecrets } from "../fetch/request-headers.ts";
import { runKeyOf } from "../run/run-definition.ts";
import type { CrawlRecord } from "./crawl-record.ts";

export interface CrawlDefinition {
  readonly entry: Entry<CrawlSettings>;
  /** Changes when the crawl has to start again; `undefined` until its seed file has been read. */
  readonly runKey: string | undefined;
  /** Of the seed file. It stays the same while the file is missing. */
  readonly seedsDigest: string | undefined;
  /** Changes whenever the seed file does; `undefined` if there is none. */
  readonly fileVersion: string | undefined;
  /** Some URL in the seed file has a password. */
  readonly hasPasswords: boolean;
  /** The `formerGuess` for the seed file. It applies while the settings name none. `undefined`: the file is still to be read. */
  readonly encoding: string | undefined;
  readonly obstacle: CrawlObstacle | undefined;
  readonly scheduleProblem: string | undefined;
}

/** The record of a release before 0.3 has no `encoding`. */
type EarlierRun = Pick<CrawlRecord, "encoding">;

/** @param before - the previous result for a crawl of this name. It is returned if nothing has changed */
export async function readDefinition(
  entry: Entry<CrawlSettings>,
  before: CrawlDefinition | undefined,
  earlier: EarlierRun = { encoding: "" },
): Promise<CrawlDefinition> {
  const { value: settings } = entry;
  const fileVersion = await versionOf(settings);
  if (before?.entry === entry && before.fileVersion === fileVersion) return before;
  const { seedsDigest, hasPasswords, encoding, obstacle } = await seedFileOf(settings, fileVersion, before, earlier);
  return {
    entry,
    runKey: obstacle !== undefined && seedsDigest === undefined ? undefined : runKeyOf({ ...settings, seedsDigest }),
    ...{ seedsDigest, fileVersion, hasPasswords, encoding },
    obstacle: patternObstacle(entry) ?? obstacle,
    scheduleProblem: scheduleProblem(settings),
  };
}

export const hasLogin = (settings: CrawlSettings): boolean =>
  hasSecrets(settings) ||
  (settings.steps ?? []).some((group) => group.do.some(typesPassword)) ||
  settings.credentialsSecret !== undefined ||
  Object.keys(settings.credentials ?? {}).length > 0;

type SeedFile = Pick<CrawlDefinition, "seedsDigest" | "hasPasswords" | "encoding" | "obstacle">;

async function seedFileOf(
  settings: CrawlSettings,
  fileVersion: string | undefined,
  before: CrawlDefinition | undefined,
  earlier: EarlierRun,
): Promise<SeedFile> {
  const { seedsFile, encoding: named } = settings;
  const none = { seedsDigest: undefined, hasPasswords: false, encoding: earlier.encoding, obstacle: undefined };
  if (seedsFile === undefined) return { ...none, encoding: "" };
  const bytes = fileVersion === undefined ? undefined : await readFile(seedsFile).catch(() => undefined);
  const kept = { ...none, seedsDigest: before?.seedsDigest, hasPasswords: before?.hasPasswords === true };
  if (bytes === undefined) return { ...kept, obstacle: { kind: "seeds", subject: seedsFile } };
  const seedsDigest = hash("sha256", named === undefined ? bytes : Buffer.concat([bytes, Buffer.from(named)]));
  try {
    const content = unpacked(bytes);
    const encoding = named === undefined ? (earlier.encoding ?? formerGuess(content)) : "";
    return {
      seedsDigest,
      hasPasswords: hasPasswordsIn(inUnicode(content, named ?? encoding)),
      encoding,
      obstacle: undefined,
    };
  } catch (error) {
    // The report of the run names any other fault of the list.
    if (!(error instanceof EncodingError)) return { ...none, seedsDigest };
    return { ...kept, obstacle: { kind: "encoding", subject: error.message } };
  }
}

/** @throws {EncodingError} */
function hasPasswordsIn(list: Uint8Array): boolean {
  const mayMatter = needsEncoding(list) || isZip(list) || list.includes("@".charCodeAt(0));
  return mayMatter && readUrlFile(list, undefined, AS_SEEDS).credentials !== undefined;
}

async function versionOf({ seedsFile, seeds }: CrawlSettings): Promise<string | undefined> {
  const file = seedsFile === undefined ? undefined : await stat(seedsFile, EXACT).then(exactStats, () => undefined);
  // An empty file is probably being written.
  if (file === undefined || (file.size === 0 && seeds.length === 0)) return undefined;
  return `${file.ino} ${file.ctimeMs} ${file.size}`;
}

/** Without its patterns, a crawl would fetch excluded URLs. Those of users were compiled when they were saved. */
function patternObstacle({ owner, value: { exclude = [] } }: Entry<CrawlSettings>): CrawlObstacle | undefined {
  for (const pattern of owner === "user" ? [] : exclude) {
    const subject = patternProblem(pattern);
    if (subject !== undefined) return { kind: "pattern", subject };
  }
  return undefined;
}

/** The entry of a campaign is not run as a whole: this node is handed its share of the sites. */
export const isOrdinaryCrawl = (entry: Entry<CrawlSettings> | undefined): boolean =>
  entry !== undefined && entry.value.campaign === undefined;
