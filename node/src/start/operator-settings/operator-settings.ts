/** Connects the settings model to the operator: the documents that it sends, and the report that it reads. */

import type { SettingProblem, Settings } from "../../archive/settings/settings.ts";
import type { AdminSettings } from "../../contract/admin/admin-api.ts";
import { isCrawlObject } from "../../contract/reports/crawls-report.ts";
import { CAPTURE_OPTIONS } from "../../contract/settings/capture-options.ts";
import { confinementOf } from "../../contract/settings/sources.ts";
import type { NodeIdentity } from "../../federation/identity/node-identity.ts";
import { settingsFolders } from "../../platform/config/env.ts";
import type { WatchedFiles } from "../../platform/config/file-watcher.ts";
import { declareMirrors } from "./delivered-mirrors.ts";
import { DeliveredSettings, type DeliveryParts } from "./delivered-settings.ts";

const REPORTED = { problems: 5, chars: 512 } as const;

export interface OperatorSettings {
  /** Undefined if the entries are in the configuration file. */
  readonly delivered: DeliveredSettings | undefined;
  readonly watched: readonly WatchedFiles[];
  readonly report: () => AdminSettings;
}

/**
 * The operator's entries are in effect when this resolves.
 *
 * @throws {IdentityError}
 */
export async function openOperatorSettings(
  parts: DeliveryParts & { readonly settings: Settings; readonly identity: Pick<NodeIdentity, "federation"> },
): Promise<OperatorSettings> {
  const { settings } = parts;
  const folders = settingsFolders();
  const delivered = folders && new DeliveredSettings(parts, folders);
  await delivered?.load();
  declareMirrors(parts.identity.federation, settings);
  const report = (): AdminSettings => ({
    ...(delivered && { document: { ...delivered.observed, missingSeedLists: [...delivered.missingSeedLists] } }),
    problems: problemsOf(settings, delivered?.objectCollections ?? [])
      .slice(0, REPORTED.problems)
      .map((problem) => problem.slice(0, REPORTED.chars)),
    hasTimeZones: true,
    captureOptions: [...CAPTURE_OPTIONS],
    hasSiteRecords: true,
  });
  return { delivered, watched: delivered === undefined ? [] : [delivered.watched], report };
}

/** The problems of Crawls and ArchiveCollections are in their own status, and must not make the archive look unhealthy. */
function problemsOf(settings: Settings, objectCollections: readonly string[]): readonly string[] {
  const isOfArchive = ({ kind, owner, key }: Pick<SettingProblem, "kind" | "owner" | "key">): boolean => {
    if (owner !== "operator") return owner === "file";
    if (kind === "collections") return !objectCollections.includes(key);
    if (kind === "sites" || kind === "siteCare") return !objectCollections.includes(key.split("/", 1)[0] ?? "");
    const value = kind === "sources" ? settings.of(owner, kind)?.get(key) : undefined;
    return value === undefined ? !isCrawlObject(key) : confinementOf({ owner, value }) === undefined;
  };
  const invalid = settings
    .problems()
    .filter(isOfArchive)
    .map(({ kind, key, path, problem }) => `${key} in ${kind} is invalid at ${path || "/"}: ${problem}`);
  const isUnknown = (name: string) => !settings.get("collections", name) && !settings.reserved("collections").has(name);
  const withoutCollection = (["crawls", "sources"] as const).flatMap((kind) =>
    settings
      .entries(kind)
      .filter((entry) => isOfArchive({ ...entry, kind }) && isUnknown(entry.value.collection))
      .map(
        ({ key, value }) =>
          `${key} in ${kind} names collection ${value.collection}, which does not exist: add it to spec.collections, or create it in the browser`,
      ),
  );
  return [...invalid, ...withoutCollection];
}
