/**
 * `archive-node rebuild --data DIR`: rebuilds the indexes from the stored files and the journal. The old catalog is
 * kept under another name until the new one is complete, because it may list files that the journal does
 * not. A file that is in neither is not assigned to a collection, because the collection decides who may read it.
 */

import { createReadStream, existsSync } from "node:fs";
import { rename } from "node:fs/promises";
import { finalState } from "../archive/catalog/journal-state.ts";
import { deletedEdits, PreviousCatalog } from "../archive/catalog/previous-catalog.ts";
import { RESTRICTING_KINDS } from "../archive/edits/merge-edits.ts";
import { collectionOf } from "../archive/history/listed-names.ts";
import { refuseDamage } from "../archive/journal-fixity/journal-fixity.ts";
import { restateLostEnd } from "../archive/journal-fixity/lost-end.ts";
import { decodeEntry } from "../archive/lifecycle/stored-entry.ts";
import { lockDataFolder } from "../archive/storage/data-lock.ts";
import { EXIT_CODES } from "../contract/config/exit-codes.ts";
import { acceptEntries } from "../contract/settings/accept-entries.ts";
import { COLLECTIONS, DEFAULT_COLLECTION } from "../contract/settings/collections.ts";
import { type LoadedConfig, loadConfig } from "../platform/config/config.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { settingsFolders } from "../platform/config/env.ts";
import { StartError } from "../platform/config/errors.ts";
import { NodeState } from "../platform/lifecycle/node-state.ts";
import { createLogger } from "../platform/observability/logging.ts";
import { createRegistry } from "../platform/observability/registry.ts";
import { useOutgoingConfig } from "../platform/outgoing/outgoing-settings.ts";
import { removeDatabase } from "../search/index/schema.ts";
import { stoppedJournalFixity } from "../start/archive/journal-fixity.ts";
import { lastRun } from "../start/archive/last-run.ts";
import { type Adoption, openArchive } from "../start/archive/open-archive.ts";
import { DeliveredSettings, type DeliveryParts } from "../start/operator-settings/delivered-settings.ts";
import type { Io } from "./command-io.ts";

type RebuildOptions = Readonly<Record<"data" | "config" | "adopt", string | undefined>>;

const SUFFIXES = ["", "-wal", "-shm"];
const FORMER = ".old";

export async function rebuild(options: RebuildOptions, { show }: Io): Promise<number> {
  const fromFile = await loadConfig({
    data: options.data,
    config: options.config,
    listen: undefined,
    web: undefined,
    replay: undefined,
    metrics: undefined,
  });
  const { config } = fromFile;
  useOutgoingConfig(config.outgoing);
  using _lock = lockDataFolder(config.dataDir);
  const loaded = await withOperatorSettings(fromFile);
  await checkCollection(loaded, options.adopt);
  const { catalog, fullText, journal } = dataFiles(config.dataDir);
  // Before the catalog is set aside, which may be the only other record of a restriction.
  const backups = config.backup?.destination ?? (await lastRun(config.dataDir)).backups;
  const fixity = stoppedJournalFixity(config.dataDir, backups, createLogger("warn", config.name));
  refuseDamage(await fixity.repair(new AbortController().signal));
  restateLostEnd({ journal, database: catalog, kinds: RESTRICTING_KINDS }, new Date().toISOString());
  const catalogs = await setAside(catalog);
  // An interrupted rebuild of a released program leaves the second one.
  for (const file of [fullText, `${fullText}${FORMER}`]) removeDatabase(file);
  const { left, missing, adopted, files, captures } = await fill(loaded, { catalogs, journal }, options.adopt);
  for (const file of catalogs) removeDatabase(file);
  const summary = `rebuilt: ${files} files, ${captures} captures; ${adopted} files were not in the journal`;
  await show({ files, captures, adopted, left, missing }, summary);
  const problems: string[] = [];
  if (left > 0) {
    problems.push(
      `${left} files are in no collection, because neither the journal nor the previous catalog lists them; they ` +
        "remain stored. Assign them with: archive-node rebuild --data DIR --adopt COLLECTION",
    );
  }
  if (missing.length > 0) {
    problems.push(
      `${missing.length} files are lost or cannot be read, such as ${missing[0]}: upload them again, or restore them from a backup`,
    );
  }
  for (const problem of problems) process.stderr.write(`archive-node: ${problem}\n`);
  return problems.length === 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
}

/** In a pod, the settings document has the collections, and the credentials for files that are served in place. */
async function withOperatorSettings(loaded: LoadedConfig): Promise<LoadedConfig> {
  const folders = settingsFolders();
  if (folders === undefined) return loaded;
  const { config } = loaded;
  let { entries } = loaded;
  const settings: DeliveryParts["settings"] = {
    declare: (_owner, { collections = [] }) => {
      entries = { collections };
    },
    of: () => undefined,
  };
  await new DeliveredSettings({ config, settings, logger: createLogger("warn", config.name) }, folders).load();
  return { ...loaded, entries };
}

interface Filled extends Adoption {
  readonly missing: readonly string[];
  readonly files: number;
  readonly captures: number;
}

async function fill(
  { config, entries }: LoadedConfig,
  former: { readonly catalogs: readonly string[]; readonly journal: string },
  fallback: string | undefined,
): Promise<Filled> {
  const logger = createLogger("warn", config.name);
  const registry = createRegistry();
  const archive = openArchive({ config, entries, logger, registry, state: new NodeState(), isCommand: true });
  const never = new AbortController().signal;
  try {
    await archive.start(never);
    using catalog = new PreviousCatalog(former.catalogs);
    // Restores edits that the journal lost. After an interrupted rebuild, the old catalog may still contain edits that
    // users have deleted since.
    const isDeleted = deletedEdits(former.journal);
    for (const edit of catalog.edits()) {
      const isLost = !isDeleted(edit) && (await archive.services.edits.get(edit.kind, edit.key)) === undefined;
      if (isLost) await archive.services.edits.writeReturned([edit]);
    }
    const adoption = await archive.adopt({ entriesOf: (hash) => catalog.entriesOf(hash), fallback }, never);
    await archive.searchable(never);
    const { blobs, captures } = await archive.count(never);
    return { ...adoption, files: blobs, captures, missing: [...archive.missing] };
  } finally {
    await archive.stop(never);
  }
}

/** @throws {StartError} `BAD_USAGE` */
async function checkCollection({ config, entries }: LoadedConfig, adopt: string | undefined): Promise<void> {
  if (adopt === undefined) return;
  const names = new Set(acceptEntries("collections", entries.collections ?? [DEFAULT_COLLECTION]).values.keys());
  const { journal } = dataFiles(config.dataDir);
  if (existsSync(journal)) {
    const { files, edits } = await finalState(createReadStream(journal), new Set([COLLECTIONS.editKind]));
    for (const { collection } of files.values()) names.add(collectionOf(collection));
    const stored = [...edits.values()];
    for (const { key } of stored) names.add(key);
    for (const { key } of stored.filter(({ value }) => decodeEntry(value).is === "erased")) names.delete(key);
  }
  if (names.has(adopt)) return;
  const reason = `--adopt ${adopt}: the configuration has no such collection, only ${[...names].join(", ")}; see --config`;
  throw new StartError("BAD_USAGE", { reason });
}

/**
 * Renames the catalog. An interrupted rebuild leaves an old one, and the node may have run with the new one since, so each
 * may know something that the other does not.
 *
 * @returns all old versions of the catalog, the newest first
 */
async function setAside(file: string): Promise<readonly string[]> {
  const versions = [`${file}${FORMER}`];
  while (existsSync(versions[0] as string)) versions.unshift(`${file}${FORMER}${versions.length + 1}`);
  for (const suffix of SUFFIXES) await rename(`${file}${suffix}`, `${versions[0]}${suffix}`).catch(ignoreMissing);
  return versions;
}

function ignoreMissing(error: NodeJS.ErrnoException): void {
  if (error.code !== "ENOENT") throw error;
}
