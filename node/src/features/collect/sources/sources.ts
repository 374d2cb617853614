/** The component that imports archive files from the sources of the settings model. */

import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { SettingsError } from "../../../archive/errors.ts";
import { SourceError } from "../../../archive/locations/errors.ts";
import { type FollowedEntries, followEntries } from "../../../archive/settings/follow-entries.ts";
import type { Entry, Settings } from "../../../archive/settings/settings.ts";
import type { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import { noCollection } from "../../../contract/message-phrases.ts";
import { entryProblem } from "../../../contract/settings/accept-entries.ts";
import { type Allowance, allowanceOf } from "../../../contract/settings/allowances.ts";
import type { FieldProblem } from "../../../contract/settings/entry-kind.ts";
import { confinementOf, type SourceConfig } from "../../../contract/settings/sources.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { NodeState } from "../../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { scheduleProblem } from "../../../platform/scheduling/schedule.ts";
import type { FollowedSource, SourcesParts } from "./follow-source.ts";
import { retiredNotes, retireSources } from "./in-place/retired-sources.ts";
import { removeOtherParts } from "./part-files.ts";
import { savedQueryIds, withSavedQueries, withUnmaskedQueries } from "./saved-queries.ts";
import type { SourceService, SourceStatus } from "./source-service.ts";
import { viewOf } from "./source-view.ts";
import { refuseTakenNames } from "./taken-names.ts";

/** Of users. Each has a task. */
const MAX_SOURCES = 256;
const COUNTING = { pollMs: 10, maxMs: 2_000 };

interface Parts extends SourcesParts {
  readonly settings: SourcesParts["settings"] & Pick<Settings, "of" | "derive" | "save" | "remove">;
  readonly secrets: SavedSecrets;
  readonly state: Pick<NodeState, "check">;
}

export function createSources(parts: Parts): Component & { readonly service: SourceService } {
  const { settings, secrets, state, logger } = parts;
  const running = new Map<string, FollowedSource>();
  let followed: FollowedEntries | undefined;
  let takenNames: ReturnType<typeof refuseTakenNames> = () => [];
  let subscriptions: readonly (() => void)[] = [];

  const removeUnusedParts = () => {
    const names = [...running.keys(), ...settings.list("sources").map(({ name }) => name)];
    return removeOtherParts(dataFiles(parts.dataDir).sourceParts, new Set(names));
  };
  const follow = async (entry: Entry<SourceConfig>, signal: AbortSignal): Promise<void> => {
    // Loaded lazily: most nodes have no sources, and the web client takes memory and time to load.
    const { FollowedSource } = await import("./follow-source.ts");
    if (signal.aborted) return;
    const source = new FollowedSource(entry, parts);
    running.set(entry.key, source);
    parts.metrics.watchInPlace(entry.key, () => running.get(entry.key)?.status.inPlace);
    source.start();
    await once(signal, "abort");
    running.delete(entry.key);
    await source.stop();
    if (settings.get("sources", entry.key) !== undefined) return;
    parts.metrics.remove(entry.key);
    await removeUnusedParts();
  };
  /** A source that has begun to copy its files keeps serving the others in place. */
  const retire = () =>
    retireSources(parts.inPlace, (name, site) => {
      const entry = settings.get("sources", name);
      if (entry === undefined) return "was removed";
      const confinement = confinementOf(entry);
      const granted = confinement ?? allowanceOf(settings.entries("allowInBrowser"));
      const isReduced = site.allowance !== undefined && !includesAllowance(granted, site.allowance);
      return isReduced ? `is no longer allowed by ${confinement ? "allowInCollections" : "allowInBrowser"}` : undefined;
    });
  const changing = new Semaphore();
  /** Afterwards, deletes the secrets to which no entry refers. */
  const change = async (write: () => Promise<void>): Promise<void> => {
    using _permit = await changing.acquire();
    try {
      await write();
    } finally {
      await secrets.keepOnly(new Set([...(settings.of("user", "sources")?.values() ?? [])].flatMap(savedQueryIds)));
    }
  };
  const save: SourceService["save"] = (source, author) =>
    change(async () => settings.save("sources", await withSavedQueries(source, secrets), author));
  const statusOf: SourceService["statusOf"] = (name) => running.get(name)?.status;
  const causesOf = (isFailing: boolean) =>
    [...running].flatMap(([name, source]) => {
      const { problems } = source.status;
      if (problems.length === 0 || source.isFailing !== isFailing) return [];
      const cause = `source ${name}: ${problems.join("; ")}`;
      const collection = settings.get("sources", name)?.value.collection;
      return collection === undefined ? cause : { collection, cause };
    });
  state.check("source-failing", () => [...causesOf(true), ...takenNames(), ...retiredNotes(parts.inPlace)]);
  state.check("source-incomplete", () => causesOf(false));

  return {
    name: "sources",
    start: async () => {
      await secrets.load().catch((err: unknown) => logger.error({ err }, "cannot read the saved queries of sources"));
      takenNames = refuseTakenNames(settings, parts.inPlace);
      await removeUnusedParts();
      retire();
      subscriptions = [settings.onChange("sources", retire), settings.onChange("allowInBrowser", retire)];
      followed = followEntries(settings, "sources", (entry, signal) =>
        follow(entry, signal).catch((err: unknown) => logger.error({ source: entry.key, err }, "a source failed")),
      );
    },
    stop: async () => {
      for (const unsubscribe of subscriptions) unsubscribe();
      await followed?.stop();
    },
    service: {
      statusOf,
      checkNow: (name) => running.get(name)?.checkNow(),
      views: () => settings.entries("sources").map((entry) => viewOf(entry, statusOf(entry.key))),
      save,
      accept: async (source, author) => {
        const problem = entryProblem("sources", source) ?? (await generalProblem(source, settings));
        if (problem !== undefined) throw new SettingsError("INVALID", { kind: "sources", ...problem });
        await save(withUnmaskedQueries(source, settings.get("sources", source.name)?.value), author);
        await untilCounted(() => statusOf(source.name));
      },
      remove: (name, author) => change(() => settings.remove("sources", name, author)),
      refusalOf: (source) => refusalOf(source, settings),
    },
  };
}

/** A check begins by counting the files that it has. It may be late, because its predecessor has to stop first. */
async function untilCounted(status: () => SourceStatus | undefined): Promise<void> {
  for (let waitedMs = 0; waitedMs < COUNTING.maxMs; waitedMs += COUNTING.pollMs) {
    const { state = "checking", importedFiles } = status() ?? {};
    if (state !== "checking" || importedFiles !== undefined) return;
    await delay(COUNTING.pollMs);
  }
}

async function generalProblem(source: SourceConfig, settings: Parts["settings"]): Promise<FieldProblem | undefined> {
  const collection = settings.get("collections", source.collection)?.value;
  if (collection === undefined || collection.mirror !== undefined)
    return { path: "", problem: `there is ${noCollection(source.collection)}` };
  if (settings.get("sources", source.name) === undefined && settings.list("sources").length >= MAX_SOURCES)
    return { path: "", problem: `at most ${MAX_SOURCES} are allowed` };
  const problem = await refusalOf(source, settings);
  return problem === undefined ? undefined : { path: "", problem };
}

async function refusalOf(
  { from, schedule, timeZone, inPlace }: SourceConfig,
  settings: Parts["settings"],
): Promise<string | undefined> {
  const { checkAllowed } = await import("./allowed-locations.ts");
  try {
    checkAllowed(from, allowanceOf(settings.entries("allowInBrowser")), inPlace);
  } catch (error) {
    if (error instanceof SourceError) return error.message;
    throw error;
  }
  return scheduleProblem({ schedule, timeZone });
}

/** If it does not, the next check of the source finds out whether the rest is enough, and reads the location again. */
function includesAllowance(granted: Allowance, used: Allowance): boolean {
  return (["folders", "hosts", "credentials"] as const).every((kind) =>
    (used[kind] ?? []).every((one) => granted[kind]?.includes(one)),
  );
}
