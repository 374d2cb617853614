/** Follows one source: decides when it is checked, and keeps the result. */

import { folderGate } from "../../../archive/locations/folders/folder-access.ts";
import type { Entry, SettingsView } from "../../../archive/settings/settings.ts";
import type { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import { type Allowance, allowanceOf } from "../../../contract/settings/allowances.ts";
import { confinementOf, type SourceConfig } from "../../../contract/settings/sources.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { cronOf, scheduleProblem } from "../../../platform/scheduling/schedule.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import { failureText } from "./allowed-locations.ts";
import { type CheckParts, checkSource, type Findings } from "./check-source.ts";
import { credentialsVersion } from "./credentials.ts";
import { type CopyParts, SourceCopy } from "./in-place/copy-files.ts";
import { type InPlaceParts, InPlaceSource } from "./in-place/in-place-source.ts";
import { listText, withoutSecrets } from "./problem-texts.ts";
import { withOriginalQueries } from "./saved-queries.ts";
import type { SourceStatus } from "./source-service.ts";

export interface SourcesParts extends CheckParts, Pick<InPlaceParts, "inPlace">, Pick<CopyParts, "stored"> {
  readonly settings: Pick<SettingsView, "list" | "entries" | "get" | "onChange">;
  readonly secrets: Pick<SavedSecrets, "get">;
}

const EVERY_MS = 5 * 60_000;
const CREDENTIALS_POLL_MS = 1_000;
/** Only root can read this folder, which file systems such as ext4 have at the top of each volume. */
const LOST_AND_FOUND = "lost+found";

type Result = Pick<SourceStatus, "state" | "checkedMs" | "problems">;

export class FollowedSource {
  readonly #entry: Entry<SourceConfig>;
  readonly #parts: SourcesParts;
  readonly #scheduler: Scheduler;
  readonly #inPlace: InPlaceSource | undefined;
  readonly #copy: SourceCopy | undefined;
  /** Keys of the files that failed in earlier checks. */
  readonly #failed = new Set<string>();
  #subscriptions: readonly (() => void)[] = [];
  #interruption = new AbortController();
  #credentialsWatch: Scheduler | undefined;
  #result: Result = { state: "checking", checkedMs: undefined, problems: [] };
  #findings: Findings | undefined;
  #importedBefore: number | undefined;
  #loggedSkips: string | undefined;

  constructor(entry: Entry<SourceConfig>, parts: SourcesParts) {
    this.#entry = entry;
    this.#parts = parts;
    this.#inPlace = entry.value.inPlace === true ? new InPlaceSource(entry.value, parts) : undefined;
    this.#copy = entry.value.copy === true ? new SourceCopy(entry.key, parts) : undefined;
    this.#scheduler = new Scheduler({
      schedule: { ...cronOf(entry.value), intervalMs: EVERY_MS },
      countsFromEnd: true,
      run: (signal) => this.#check(signal),
      onError: (err) => {
        parts.logger.error({ source: entry.key, err }, "could not check a source");
        return undefined;
      },
    });
  }

  get status(): SourceStatus {
    const { isRunning, nextMs } = this.#scheduler;
    const isChecking = isRunning || (nextMs !== undefined && nextMs <= Date.now());
    const inPlace = this.#inPlace?.status;
    return {
      ...this.#result,
      ...(inPlace && { inPlace: { ...inPlace, ...(this.#copy && { copy: this.#copy.status(inPlace) }) } }),
      state: isChecking ? "checking" : this.#result.state,
      nextCheckMs: isChecking || this.#result.state === "waiting" ? undefined : nextMs,
      importedFiles: inPlace?.files ?? this.#findings?.imported?.storedCount ?? this.#importedBefore,
    };
  }

  /** Whether the last check could not read the source at all. Unlike `status.state`, it lasts through the next check. */
  get isFailing(): boolean {
    const { state } = this.#result;
    return state === "failed" || state === "waiting" || this.#inPlace?.status.unreachable !== undefined;
  }

  start(): void {
    const conditions = () => JSON.stringify([this.#hasCollection, this.#allowance]);
    let known = conditions();
    // A check that is running must not go on with a deleted collection or a withdrawn permission.
    const reconsider = () => {
      if (conditions() === known) return;
      known = conditions();
      this.#interruption.abort();
      this.checkNow();
    };
    const { settings } = this.#parts;
    this.#subscriptions = [
      settings.onChange("collections", reconsider),
      settings.onChange("allowInBrowser", reconsider),
      ...this.#checkWhenUnavailable(),
      folderGate().onRecovery(() => {
        if ("folder" in this.#entry.value.from && this.#result.problems.length > 0) this.#scheduler.runNow();
      }),
    ];
    this.#scheduler.runNow();
    this.#scheduler.start();
    this.#copy?.start();
  }

  checkNow(): void {
    this.#inPlace?.distrust();
    this.#scheduler.runNow();
  }

  async stop(): Promise<void> {
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    await Promise.all([this.#scheduler.stop(), this.#copy?.stop()]);
    await this.#credentialsWatch?.stop();
  }

  get #hasCollection(): boolean {
    const collection = this.#parts.settings.get("collections", this.#entry.value.collection)?.value;
    return collection !== undefined && collection.mirror === undefined;
  }

  /** `undefined` for a source of the configuration that is not restricted. */
  get #allowance(): Allowance | undefined {
    const { owner } = this.#entry;
    if (owner === "file" || owner === "operator") return confinementOf(this.#entry);
    return allowanceOf(this.#parts.settings.entries("allowInBrowser"));
  }

  async #check(stopped: AbortSignal): Promise<number | undefined> {
    const source = this.#entry.value;
    this.#interruption = new AbortController();
    const signal = anySignal([stopped, this.#interruption.signal]);
    await this.#credentialsWatch?.stop();
    if (!this.#hasCollection) {
      const problems = [`there is no collection "${source.collection}": create it, or choose another one`];
      this.#result = { ...this.#result, state: "waiting", problems };
      this.#parts.metrics.polled(source.name, false);
      return undefined;
    }
    const folder = "credentials" in source.from ? source.from.credentials : undefined;
    const credentials = folder === undefined ? undefined : { folder, version: await credentialsVersion(folder) };
    const failure = await this.#import(signal);
    if (failure !== undefined && credentials !== undefined) this.#checkWhenChanged(credentials);
    if (this.#inPlace === undefined) return undefined;
    this.#scheduler.reschedule({ ...cronOf(source), intervalMs: Math.max(EVERY_MS, this.#inPlace.minPauseMs) });
    return this.#inPlace.againInMs;
  }

  /** A file that a reader misses may have been moved. */
  #checkWhenUnavailable(): readonly (() => void)[] {
    const inPlace = this.#inPlace;
    if (inPlace === undefined) return [];
    return [
      this.#parts.inPlace.onUnavailable((source) => {
        if (source === this.#entry.key) this.#scheduler.runBy(inPlace.doubt());
      }),
    ];
  }

  #read(findings: Findings, allowance: Allowance | undefined, signal: AbortSignal): Promise<void> {
    if (this.#inPlace !== undefined) return this.#inPlace.check(allowance, findings, signal);
    const source = withOriginalQueries(this.#entry.value, this.#parts.secrets);
    return checkSource(source, { ...this.#parts, allowance, findings }, signal);
  }

  /** @returns why the source could not be read completely */
  async #import(signal: AbortSignal): Promise<string | undefined> {
    const { logger, metrics } = this.#parts;
    const source = this.#entry.value;
    const { name } = source;
    const findings: Findings = { failed: this.#failed, skipped: [], flawed: [], recycled: [], notes: [] };
    const allowance = this.#allowance;
    this.#findings = findings;
    let failure: string | undefined;
    try {
      await this.#read(findings, allowance, signal);
    } catch (error) {
      if (signal.aborted) return undefined;
      // The error itself may have a signed URL in its details and causes.
      failure = withoutSecrets(withOwnField(failureText(error, allowance !== undefined), this.#entry));
      logger.warn({ source: name, reason: failure }, "could not read a source completely; will retry");
    } finally {
      // The list of imported files can be large.
      this.#importedBefore = this.status.importedFiles;
      this.#findings = undefined;
    }
    const skips = findings.skipped.map(
      ({ skipped, reason }) => `${withoutSecrets(skipped)} (${withoutSecrets(reason)})`,
    );
    const omitted = listText("skipped", skips);
    if (omitted !== undefined && omitted !== this.#loggedSkips) logger.warn({ source: name }, omitted);
    this.#loggedSkips = omitted;
    const flawed = listText("problems with", findings.flawed);
    const recycled = listText(
      "imported from a recycle bin (withdraw what should not stay, then empty the bin):",
      findings.recycled,
    );
    const unreachable = this.#inPlace?.status.unreachable;
    const texts = [failure ?? unreachable, omitted, scheduleProblem(source), flawed, recycled, ...findings.notes];
    const problems = texts.filter((text) => text !== undefined);
    const state = problems.length === 0 ? "current" : "incomplete";
    this.#result = { state: failure === undefined ? state : "failed", checkedMs: Date.now(), problems };
    metrics.polled(
      name,
      (failure ?? unreachable) === undefined && findings.skipped.every((one) => one.skipped === LOST_AND_FOUND),
    );
    return failure;
  }

  /** Credentials may arrive after their source. Retrying with wrong ones instead could lock the account. */
  #checkWhenChanged({ folder, version }: { readonly folder: string; readonly version: string }): void {
    this.#credentialsWatch = new Scheduler({
      schedule: { intervalMs: CREDENTIALS_POLL_MS },
      run: async () => {
        if ((await credentialsVersion(folder)) !== version) this.checkNow();
        return undefined;
      },
      onError: () => undefined,
    });
    this.#credentialsWatch.start();
  }
}

/** The operator makes the allowance of a confined source from another field of the ArchiveNode. */
function withOwnField(text: string, entry: Entry<SourceConfig>): string {
  if (confinementOf(entry) === undefined) return text;
  return text
    .replace("allowInBrowser.folders", "allowInBrowser.volumes")
    .replace("allowInBrowser", "allowInCollections");
}
