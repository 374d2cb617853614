/** Finds the entries of the settings model among the members of a configuration file. Pure. */

import { acceptEntries, entryProblem, membersOf } from "../../contract/settings/accept-entries.ts";
import { appearanceEntries } from "../../contract/settings/appearance.ts";
import { DEFAULT_CAMPAIGN_LIMITS } from "../../contract/settings/crawls.ts";
import type { FieldProblem, Members } from "../../contract/settings/entry-kind.ts";
import { SETTING_KINDS, type SettingKind, type WrittenEntries } from "../../contract/settings/kinds.ts";
import { splitCredentials } from "../../model/crawls/seed-credentials.ts";

/** Omits a kind whose member is not a list. That of an absent member is `undefined`. */
export function entriesOf(config: unknown): WrittenEntries {
  const lists = SETTING_KINDS.map((kind) => [kind, listOf(membersOf(config), kind)] as const);
  return Object.fromEntries(lists.filter(([, list]) => list === undefined || Array.isArray(list)));
}

/** The path is a JSON pointer into the file. */
export function firstInvalidEntry(config: Members): FieldProblem | undefined {
  const entries = entriesOf(config);
  for (const kind of SETTING_KINDS) {
    const [found] = acceptEntries(kind, entries[kind] ?? []).problems;
    if (found === undefined) continue;
    const index = isOneEntry(config, kind) ? "" : `/${found.index}`;
    return { path: `${kind === "roles" ? "/login" : ""}/${kind}${index}${found.path}`, problem: found.problem };
  }
  return undefined;
}

/** Call it before the schema's defaults are filled in, which are those of a single crawl. */
export function withCampaignLimits(config: unknown): unknown {
  const { crawls } = membersOf(config);
  return Array.isArray(crawls) ? { ...membersOf(config), crawls: crawls.map(withLimitsIfCampaign) } : config;
}

function withLimitsIfCampaign(entry: unknown): unknown {
  const crawl = membersOf(entry);
  if (crawl["campaign"] === undefined) return entry;
  const limits = crawl["limits"] ?? {};
  return {
    ...crawl,
    limits: limits === membersOf(limits) ? { ...DEFAULT_CAMPAIGN_LIMITS.limits, ...limits } : limits,
    hostLimits: crawl["hostLimits"] ?? { ...DEFAULT_CAMPAIGN_LIMITS.hostLimits },
  };
}

/** Moves user names and passwords out of the seeds of crawls. The seeds of campaigns go to peers, and may have none. */
export function withSeedCredentials(config: unknown): unknown {
  const { crawls } = membersOf(config);
  return Array.isArray(crawls) ? { ...membersOf(config), crawls: crawls.map(withMovedCredentials) } : config;
}

function withMovedCredentials(entry: unknown): unknown {
  const crawl = membersOf(entry);
  if (crawl["campaign"] !== undefined || !Array.isArray(crawl["seeds"])) return entry;
  const moved: Record<string, string> = {};
  const seeds = crawl["seeds"].map((seed: unknown) => {
    const split = typeof seed === "string" ? splitCredentials(seed) : undefined;
    if (split !== undefined) moved[split.origin] ??= split.userInfo;
    return split?.url ?? seed;
  });
  const credentials = { ...moved, ...membersOf(crawl["credentials"]) };
  return Object.keys(moved).length === 0 ? entry : { ...crawl, seeds, credentials };
}

export function withoutInvalidEntries(config: Members): Members {
  return withEntries(config, (kind, entry) => entryProblem(kind, entry) === undefined);
}

/** The members that are not entries. Lists of entries are absent, so that an empty one is no difference. */
export function withoutEntries(config: Members): Members {
  const others = Object.entries(withEntries(config, () => false)).filter(([name]) => !isKind(name));
  return Object.fromEntries(others);
}

function withEntries(config: Members, isKept: (kind: SettingKind, entry: unknown) => boolean): Members {
  const result: Record<string, unknown> = { ...config };
  for (const kind of SETTING_KINDS) {
    const list = listOf(config, kind);
    if (!Array.isArray(list)) continue;
    const kept = list.filter((entry) => isKept(kind, entry));
    if (kind === "roles") result["login"] = { ...membersOf(config["login"]), roles: kept };
    else if (kind === "appearance")
      result[kind] = Object.fromEntries(kept.flatMap((one) => Object.entries(membersOf(one))));
    else if (!isOneEntry(config, kind)) result[kind] = kept;
    else if (kept.length === 0) Reflect.deleteProperty(result, kind);
  }
  return result;
}

function listOf(config: Members, kind: SettingKind): unknown {
  if (kind === "roles") return membersOf(config["login"])["roles"];
  if (kind === "appearance" && isOneEntry(config, kind)) return appearanceEntries(membersOf(config[kind]));
  return isOneEntry(config, kind) ? [{ name: "default", ...membersOf(config[kind]) }] : config[kind];
}

/** `notifications` can be one destination without a name, and `allowInBrowser`, `relay` and `appearance` are objects. */
function isOneEntry(config: Members, kind: SettingKind): boolean {
  if (kind === "allowInBrowser" || kind === "relay") return config[kind] !== undefined;
  return (kind === "notifications" || kind === "appearance") && config[kind] === membersOf(config[kind]);
}

const isKind = (name: string): boolean => (SETTING_KINDS as readonly string[]).includes(name);
