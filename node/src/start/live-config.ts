/**
 * Applies a changed configuration file while the node runs. Entries go to the settings model. For other members, the
 * node's components are created again while its ports stay open.
 */

import type { Settings } from "../archive/settings/settings.ts";
import { messageOf } from "../contract/coded-error.ts";
import { SETTING_KINDS, type WrittenEntries } from "../contract/settings/kinds.ts";
import { type LoadedConfig, resolveConfig, resolveEntries, type ServeOptions } from "../platform/config/config.ts";
import { configChanges } from "../platform/config/config-changes.ts";
import { type ConfigFile, readConfigFile } from "../platform/config/config-file.ts";
import { type ConfigProblem, logConfigProblems } from "../platform/config/config-problems.ts";
import { FileWatcher } from "../platform/config/file-watcher.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { background } from "../platform/scheduling/background.ts";

/** An editor may write the file in several steps, and its first part can be valid without the restrictions of the rest. */
const SETTLE_MS = 300;
const POLL_MS = 1_000;

interface FollowedFile {
  readonly watcher: Component;
  /** Aborts when the node must be created again. */
  readonly outdated: AbortSignal;
}

export class LiveConfig {
  readonly #options: ServeOptions;
  readonly #logger: Logger;
  #loaded: LoadedConfig;
  /** The configuration to return to, until the node has started with a changed one. */
  #proven: LoadedConfig | undefined;
  /** The content with which the node could not start. */
  #failed: { readonly digest: string; readonly reason: string } | undefined;
  #unknown: readonly ConfigProblem[];
  #problem: string | undefined;
  /** The entries that name a deleted collection. */
  #obsolete: readonly string[] = [];
  /** The login provider of the running node. */
  #issuer: string | undefined;

  constructor(loaded: LoadedConfig, options: ServeOptions, logger: Logger) {
    this.#loaded = loaded;
    this.#options = options;
    this.#logger = logger;
    this.#unknown = loaded.problems();
    logConfigProblems(this.#unknown, logger);
  }

  /** For the next node. */
  get loaded(): LoadedConfig {
    return { ...this.#loaded, problems: () => this.#unknown };
  }

  /** The operator changes its file together with the pod template, so each pod applies it in its turn. */
  get isWatched(): boolean {
    return this.#options.config !== undefined && this.#loaded.config.listen.admin === undefined;
  }

  /** What of the file is not in effect, apart from invalid entries. */
  get problem(): string | undefined {
    return this.#problem;
  }

  follow(settings: Settings): FollowedFile {
    const { config: file = "" } = this.#options;
    this.#issuer = this.#loaded.config.login?.issuer;
    const outdated = new AbortController();
    const changed = async (): Promise<void> => {
      const problem = await this.#apply(file, settings, outdated).catch((error: unknown) => messageOf(error));
      if (problem !== undefined && problem !== this.#problem)
        this.#logger.warn({ problem }, "configuration not applied");
      this.#problem = problem && `the configuration file is not fully in effect: ${problem}`;
    };
    settings.onChange("collections", () => this.#logObsolete(settings));
    // The file may have changed since it was read.
    const watched = this.isWatched ? [{ files: [file], changed, isReadAtStart: true }] : [];
    return { watcher: new FileWatcher(watched, () => undefined, POLL_MS), outdated: outdated.signal };
  }

  started(): void {
    this.#proven = undefined;
  }

  /** @returns false if the node cannot start for another reason than a change of the file */
  revert(error: unknown): boolean {
    if (this.#proven === undefined) return false;
    this.#logger.error({ err: error }, "cannot start with the changed configuration; returning to the previous one");
    this.#failed = { digest: this.#loaded.digest, reason: messageOf(error) };
    this.#loaded = { ...this.#proven, entries: this.#loaded.entries };
    this.#proven = undefined;
    return true;
  }

  /** @returns what is not applied */
  async #apply(path: string, settings: Settings, outdated: AbortController): Promise<string | undefined> {
    const file = await this.#settled(path);
    this.#applyEntries(file, settings);
    this.#logObsolete(settings);
    if (file.config === undefined) return `${file.invalid?.path || "/"}: ${file.invalid?.problem}`;
    const wanted = resolveConfig(this.#options, file);
    if (wanted.digest === this.#failed?.digest) return this.#failed.reason;
    const running = this.#loaded;
    const { config, reloaded, needRestart } = configChanges(running.config, wanted.config);
    this.#logger.level = config.logLevel;
    this.#loaded = { ...running, config, digest: wanted.digest };
    if (reloaded.length > 0) {
      this.#logger.info({ members: reloaded }, "reloading to apply the changed configuration");
      this.#proven ??= running;
      outdated.abort();
    }
    return needRestart.length === 0 ? undefined : `restart the node to apply ${needRestart.join(", ")}`;
  }

  #applyEntries(file: ConfigFile, settings: Settings): void {
    // Roles for another provider would be given to the accounts of this one. They apply once the node has reloaded.
    const entries = file.loginIssuer === this.#issuer ? file.entries : { ...file.entries, roles: [] };
    settings.declare("file", resolveEntries(this.#options, entries));
    const valid = SETTING_KINDS.map((kind) => [kind, settings.of("file", kind)] as const).map(([kind, values]) => [
      kind,
      values && [...values.values()],
    ]);
    this.#loaded = { ...this.#loaded, entries: Object.fromEntries(valid) as WrittenEntries };
    if (file.invalidEntry !== undefined) {
      this.#logger.warn(file.invalidEntry, "an invalid entry of the configuration keeps its last valid value");
    }
    const isNew = ({ path }: ConfigProblem): boolean => !this.#unknown.some((known) => known.path === path);
    logConfigProblems(file.unknown.filter(isNew), this.#logger);
    this.#unknown = file.unknown;
  }

  #logObsolete(settings: Settings): void {
    const entries = settings
      .problems()
      .filter(({ owner, isObsolete }) => owner === "file" && isObsolete === true)
      .map(({ kind, key, problem }) => `${key} in ${kind}: ${problem}`);
    if (entries.some((entry) => !this.#obsolete.includes(entry)))
      this.#logger.warn({ entries }, "entries of the configuration have no effect");
    this.#obsolete = entries;
  }

  async #settled(path: string): Promise<ConfigFile> {
    for (let previous: Uint8Array | undefined; ; await background.pause(SETTLE_MS)) {
      const file = await readConfigFile(path, this.#options.data);
      if (previous !== undefined && Buffer.compare(previous, file.bytes) === 0) return file;
      previous = file.bytes;
    }
  }
}
