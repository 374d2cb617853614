/**
 * Applies the operator's settings document. The complete document is kept in memory-backed storage only. A copy without
 * credentials on the volume keeps a new pod from using older entries than its predecessor.
 */

import { rm } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Settings } from "../../archive/settings/settings.ts";
import type { BrowserPods } from "../../contract/admin/browser-pods.ts";
import { documentDigest } from "../../contract/documents/sequenced-documents.ts";
import {
  type BackupPolicy,
  type SettingsDocument,
  SettingsDocumentSchema,
} from "../../contract/documents/settings-document.ts";
import { SETTINGS_FILE } from "../../contract/documents/settings-files.ts";
import { compressedFile } from "../../contract/documents/stored-documents.ts";
import { entryKey, membersOf } from "../../contract/settings/accept-entries.ts";
import { type PinnedKind, pinOf } from "../../contract/settings/pins.ts";
import { IdentityError } from "../../federation/identity/errors.ts";
import { DocumentHolder, type Sequenced } from "../../federation/identity/sequenced-document.ts";
import type { ResolvedConfig } from "../../platform/config/config.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { SettingsFolders } from "../../platform/config/env.ts";
import type { WatchedFiles } from "../../platform/config/file-watcher.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { removeOtherCredentials, writeCredentials } from "./credential-folders.ts";
import { SeedLists } from "./seed-lists.ts";

export interface DeliveryParts {
  readonly config: Pick<ResolvedConfig, "dataDir" | "login">;
  readonly settings: Pick<Settings, "declare" | "of">;
  readonly logger: Logger;
}

export class DeliveredSettings {
  readonly watched: WatchedFiles;
  readonly backupPolicy = {
    current: (): BackupPolicy => this.#backupPolicy,
    onChange: (listener: () => void): void => void this.#listeners.push(listener),
  };
  readonly browserPods = {
    current: (): BrowserPods | undefined => this.#browserPods,
    onChange: this.backupPolicy.onChange,
  };
  readonly #listeners: (() => void)[] = [];
  #backupPolicy: BackupPolicy = {};
  #crawlVersions: ReadonlyMap<string, string> = new Map();
  #browserPods: BrowserPods | undefined;
  readonly #parts: DeliveryParts;
  readonly #folders: SettingsFolders;
  readonly #complete: DocumentHolder<SettingsDocument>;
  #onVolume: DocumentHolder<SettingsDocument>;
  readonly #seedLists: SeedLists;
  #applied: Pick<Sequenced, "sequence" | "digest"> = { sequence: 0, digest: "" };
  #last: Promise<unknown> = Promise.resolve();

  constructor(parts: DeliveryParts, folders: SettingsFolders) {
    const files = dataFiles(parts.config.dataDir);
    const mounted = join(folders.document, SETTINGS_FILE);
    this.#parts = parts;
    this.#folders = folders;
    this.#complete = new DocumentHolder(SettingsDocumentSchema, join(folders.credentials, `.${SETTINGS_FILE}`));
    this.#onVolume = new DocumentHolder(SettingsDocumentSchema, files.settings);
    this.#seedLists = new SeedLists(files.seedLists);
    this.watched = {
      files: [mounted, compressedFile(mounted)],
      changed: () => this.#change(() => this.#complete.offerFile(mounted)),
    };
  }

  /** @throws {IdentityError} `BAD_DOCUMENT` if there is no document: nothing is served without access rules */
  async load(): Promise<void> {
    const mounted = join(this.#folders.document, SETTINGS_FILE);
    await Promise.all([this.#complete.load(), this.#onVolume.load(), this.#seedLists.load()]);
    await this.#complete.offerFile(mounted);
    const [complete, onVolume] = [this.#complete.current, this.#onVolume.current];
    if ((complete ?? onVolume) === undefined)
      throw new IdentityError("BAD_DOCUMENT", { reason: `${mounted} is missing` });
    if (complete !== undefined && onVolume !== undefined && complete.uid !== onVolume.uid) {
      const file = dataFiles(this.#parts.config.dataDir).settings;
      await rm(file);
      this.#onVolume = new DocumentHolder(SettingsDocumentSchema, file);
    }
    await this.#apply();
  }

  /** The digest is empty while the credentials are older than the entries, so that the operator sends them again. */
  get observed(): Pick<Sequenced, "sequence" | "digest"> {
    return this.#applied;
  }

  /** Of the ArchiveNode. */
  get archiveUid(): string | undefined {
    return this.#newest()?.uid;
  }

  get objectCollections(): readonly string[] {
    return this.#newest()?.objectCollections ?? [];
  }

  /** Hashes of the seed lists that the document names and that have not arrived. */
  get missingSeedLists(): readonly string[] {
    return Object.values(this.#newest()?.seedLists ?? {}).filter((hash) => !this.#seedLists.has(hash));
  }

  /** Of the entries of Crawl objects that were declared, by name. `Settings.problems` lists those without effect. */
  get crawlVersions(): ReadonlyMap<string, string> {
    return this.#crawlVersions;
  }

  /** @throws {IdentityError} */
  offer(document: unknown): Promise<void> {
    return this.#change(() => this.#complete.offer(document));
  }

  addSeedList(content: Uint8Array): Promise<void> {
    return this.#change(() => this.#seedLists.add(content));
  }

  #change(change: () => Promise<void>): Promise<void> {
    // Also after a refusal: the document may be that of an attempt that could not be applied.
    const turn = this.#last.then(async () => {
      try {
        await change();
      } finally {
        await this.#apply();
      }
    });
    this.#last = turn.catch(() => undefined);
    return turn;
  }

  #newest(): SettingsDocument | undefined {
    const isVolumeNewer = this.#onVolume.observed.sequence > this.#complete.observed.sequence;
    return (isVolumeNewer ? this.#onVolume : this.#complete).current;
  }

  async #apply(): Promise<void> {
    const document = this.#newest();
    if (document === undefined) return;
    const { credentials = {} } = this.#complete.current ?? {};
    try {
      await writeCredentials(this.#folders.credentials, credentials);
    } finally {
      // Restrictions take effect even if nothing can be written.
      this.#declare(document);
    }
    await this.#keep(document);
    await removeOtherCredentials(this.#folders.credentials, Object.keys(credentials));
    this.#applied = { sequence: document.sequence, digest: document === this.#complete.current ? document.digest : "" };
  }

  #declare(document: SettingsDocument): void {
    const { entries, loginIssuer, browserPods, logLevel = "info", backup = {} } = document;
    const { config, settings, logger } = this.#parts;
    const missing = this.missingSeedLists;
    const versions = new Map(Object.entries(document.crawlVersions ?? {}));
    // A crawl changes when its list has arrived, so that it can start at once.
    const crawls = entries.crawls.flatMap((crawl) => {
      const { seedsFile } = membersOf(crawl);
      if (typeof seedsFile !== "string" || !missing.includes(basename(seedsFile))) return [crawl];
      versions.delete(entryKey("crawls", crawl));
      return settings.of("operator", "crawls")?.get(entryKey("crawls", crawl)) ?? [];
    });
    const { collections, participations, sources, notifications, allowInBrowser, relay } = entries;
    const roles = loginIssuer === config.login?.issuer ? entries.roles : [];
    const confined = (entries.confinedSources ?? []).map((entry) => ({ confinedTo: {}, ...membersOf(entry) }));
    const declared = {
      collections,
      crawls: withPins("crawls", crawls, document),
      participations,
      groups: entries.groups,
      otherArchives: entries.otherArchives,
      sites: [...(entries.sites ?? []), ...(entries.sitePrefixes ?? [])],
      siteCare: entries.siteCare,
      sources: [...withPins("sources", sources, document), ...confined],
      notifications,
      watches: entries.watches,
      allowInBrowser,
      roles,
      relay,
      appearance: entries.appearance,
      translations: entries.translations,
    };
    settings.declare("operator", declared, document.uid);
    this.#crawlVersions = versions;
    logger.level = logLevel;
    this.#backupPolicy = backup;
    this.#browserPods = browserPods;
    for (const listener of this.#listeners) listener();
  }

  /** A full volume does not hold back the document: the mounted Secret has it too. */
  async #keep(document: SettingsDocument): Promise<void> {
    const { acceptedSpec: _spec, ...others } = document;
    const copy = { ...others, credentials: {} };
    try {
      if (copy.sequence > this.#onVolume.observed.sequence) {
        await this.#onVolume.offer({ ...copy, digest: documentDigest(copy) });
      }
      if (this.missingSeedLists.length === 0) await this.#seedLists.keepOnly(Object.values(copy.seedLists));
    } catch (error) {
      this.#parts.logger.error({ err: error }, "could not keep the settings document on the volume");
    }
  }
}

function withPins(kind: PinnedKind, entries: readonly unknown[], { pins = [] }: SettingsDocument): readonly unknown[] {
  return entries.map((entry) => {
    const pin = pinOf(kind, entryKey(kind, entry));
    return pins.includes(pin) ? { ...membersOf(entry), pin } : entry;
  });
}
