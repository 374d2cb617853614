/** What the web pages know of running sources. */
import type { InPlaceStatus } from "../../../contract/reports/in-place-status.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import type { SourceView } from "../../../model/files/source-view.ts";

export interface SourceStatus {
  /** `waiting`: its collection does not exist. `incomplete`: some files cannot be read, or were stored in part. */
  readonly state: "checking" | "current" | "incomplete" | "failed" | "waiting";
  /** When the last check of this process ended, epoch milliseconds. */
  readonly checkedMs: number | undefined;
  readonly nextCheckMs: number | undefined;
  /** `undefined` until the first check has begun. */
  readonly importedFiles: number | undefined;
  readonly problems: readonly string[];
  /** Only of a source with `inPlace`. It is current during a check too. */
  readonly inPlace?: InPlaceStatus | undefined;
}

export interface SourceService {
  /** `undefined` for a source that has not started. */
  readonly statusOf: (name: string) => SourceStatus | undefined;
  readonly views: () => readonly SourceView[];
  /** Saves a source that a user entered, if it is valid and allowed, and waits for its check to begin. @throws {SettingsError} */
  readonly accept: (source: SourceConfig, author: string) => Promise<void>;
  /** Starts a check, after the current one if there is one. */
  readonly checkNow: (name: string) => void;
  /** Saves a source of users. The queries of its URLs are stored apart from it, encrypted. @throws {SettingsError} */
  readonly save: (source: SourceConfig, author: string) => Promise<void>;
  /** @throws {SettingsError} */
  readonly remove: (name: string, author: string) => Promise<void>;
  /** Why users may not save this source; `undefined` if they may. */
  readonly refusalOf: (source: SourceConfig) => Promise<string | undefined>;
}
