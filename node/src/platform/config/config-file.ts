/** Reads a configuration file, fills in the defaults, and finds its mistakes. */

import { readFile } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname, resolve } from "node:path";
import { messageOf } from "../../contract/coded-error.ts";
import { DEFAULT_LIMITS, type NodeConfig, NodeConfigSchema } from "../../contract/config/config-schema.ts";
import { publicUrlProblem } from "../../contract/config/public-url.ts";
import { withoutEntries } from "../../contract/documents/settings-document.ts";
import { evidentEncoding } from "../../contract/input/saved-text.ts";
import { schemaProblemOf } from "../../contract/schemas/schema-problem.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import type { FieldProblem, Members } from "../../contract/settings/entry-kind.ts";
import type { WrittenEntries } from "../../contract/settings/kinds.ts";
import { packCatalog } from "../../contract/settings/translations.ts";
import { withFileNames } from "./archive-node-names.ts";
import {
  entriesOf,
  firstInvalidEntry,
  withCampaignLimits,
  withoutInvalidEntries,
  withSeedCredentials,
} from "./config-entries.ts";
import { ambiguousAges, type ConfigProblem, closeUnknownRestrictions } from "./config-problems.ts";
import { settingsFolders } from "./env.ts";
import { StartError } from "./errors.ts";
import { locationProblem } from "./location-problem.ts";
import { coerceToSchema, parseConfigText } from "./read-handwritten.ts";

export interface ConfigFile {
  readonly bytes: Uint8Array;
  /** With defaults, and without invalid entries. `undefined` if other members are invalid. */
  readonly config: NodeConfig | undefined;
  /** Includes invalid entries. Omits kinds whose member is not a list. */
  readonly entries: WrittenEntries;
  /** The provider whose groups the roles name, not validated yet. */
  readonly loginIssuer: unknown;
  /** Why `config` is undefined. */
  readonly invalid: FieldProblem | undefined;
  readonly invalidEntry: FieldProblem | undefined;
  readonly unknown: readonly ConfigProblem[];
}

const DEFAULT_LISTEN = "127.0.0.1:8443";

/** The configuration of a node that has no file. */
export function defaultConfig(dataDir: string): NodeConfig {
  return {
    schemaVersion: 1,
    name: hostname() || "archive-node",
    dataDir,
    capabilities: ["store", "search", "index"],
    collections: [],
    listen: { federation: DEFAULT_LISTEN },
    behindProxy: false,
    limits: DEFAULT_LIMITS,
    logLevel: "info",
  };
}

/**
 * @param dataDir - from the command line
 * @throws {StartError} `BAD_CONFIG` if the file cannot be read or parsed
 */
export async function readConfigFile(file: string, dataDir: string | undefined): Promise<ConfigFile> {
  const bad = (reason: string, cause?: unknown) => new StartError("BAD_CONFIG", { file, reason }, { cause });
  const bytes = await readBytes(file).catch((error: unknown) => Promise.reject(bad("cannot be read", error)));
  const parsed = await parseConfigText(bytes).catch((error: unknown) => {
    const reason = messageOf(error);
    return Promise.reject(bad(`neither JSON nor YAML: ${reason}`, error));
  });
  // An empty file is usually one that is being written. It must not lift the restrictions of the previous one.
  if (parsed !== membersOf(parsed)) throw bad("/: write an object with settings, or {} for the defaults");
  // Only comments may be in another encoding.
  if (evidentEncoding(bytes) === undefined && JSON.stringify(parsed).includes("\ufffd"))
    throw bad("it is not UTF-8: save it in that encoding");
  const { config: translated, problems: unconverted } = withFileNames(
    await withCatalogs(membersOf(parsed), dirname(file)),
  );
  const { written, problems: unknown } = closeUnknownRestrictions(
    membersOf(coerceToSchema(NodeConfigSchema, withSeedCredentials(withCampaignLimits(translated)))),
    ambiguousAges(membersOf(parsed)),
  );
  const config = withDefaults(withoutInvalidEntries(written), dataDir);
  const explained = (found: FieldProblem | undefined) =>
    unconverted.find(({ movedTo }) => movedTo === found?.path) ?? found;
  const invalid = explained(problemOf(config));
  return {
    bytes,
    config: invalid === undefined ? (config as NodeConfig) : undefined,
    entries: entriesOf(mayCrawl(written) ? written : withoutCrawls(written)),
    loginIssuer: membersOf(written["login"])["issuer"],
    invalid,
    invalidEntry: explained(firstInvalidEntry(written)),
    unknown,
  };
}

/** Replaces each `catalogFile` by its content. One that cannot be read stays, and makes its entry invalid. */
async function withCatalogs(config: Members, folder: string): Promise<Members> {
  const { translations } = config;
  if (!Array.isArray(translations)) return config;
  const read = async (entry: unknown): Promise<unknown> => {
    const { catalogFile, ...others } = membersOf(entry);
    if (typeof catalogFile !== "string") return entry;
    const bytes = await readFile(resolve(folder, catalogFile)).catch(() => undefined);
    return bytes === undefined ? entry : { ...others, catalog: packCatalog(bytes) };
  };
  return { ...config, translations: await Promise.all(translations.map(read)) };
}

/** A file that lists its capabilities without `crawl` turns its crawls off. */
function mayCrawl({ capabilities }: Members): boolean {
  return !Array.isArray(capabilities) || capabilities.includes("crawl");
}

/** Sites keep their other private fields. */
function withoutCrawls({ crawls: _crawls, siteCare, ...others }: Members): Members {
  const stopped = (site: unknown) => ({ ...membersOf(site), frequency: "never" });
  return { ...others, siteCare: Array.isArray(siteCare) ? siteCare.map(stopped) : siteCare };
}

/** Where the operator sends a settings document, the entries in its file have no effect. */
async function readBytes(file: string): Promise<Buffer> {
  const bytes = await readFile(file);
  return settingsFolders() === undefined ? bytes : Buffer.from(withoutEntries(await parseConfigText(bytes)));
}

export function withDefaults(written: Members, dataDir: string | undefined): Members {
  const { behindProxy, ...defaults } = defaultConfig(dataDir ?? "");
  const nested = (name: "listen" | "limits") => {
    const member = written[name] ?? {};
    return member === membersOf(member) ? { ...defaults[name], ...member } : member;
  };
  // In a file that chooses the listeners, `behindProxy` defaults to `true`.
  const proxy = "listen" in written ? {} : { behindProxy };
  return { ...defaults, ...proxy, ...written, listen: nested("listen"), limits: nested("limits") };
}

function problemOf(written: Members): FieldProblem | undefined {
  if (written["dataDir"] === "") return { path: "/dataDir", problem: "name the data folder here, or with --data DIR" };
  const found = locationProblem(written) ?? schemaProblemOf(NodeConfigSchema, written);
  if (found !== undefined) return found;
  const config = written as NodeConfig;
  if (config.primary !== undefined && config.files === undefined) {
    const problem = "needed because /primary is set: all nodes of an archive have the same keys and token";
    return { path: "/files", problem };
  }
  if (config.listen.admin !== undefined && config.files?.adminTls === undefined) {
    return { path: "/files/adminTls", problem: "needed because /listen/admin is set" };
  }
  return publicUrlProblem(config);
}
