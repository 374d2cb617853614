/** Creates the copy map: its component, the service for users, and the responder for peers. */

import type { CopyMap, FileCopiesPage } from "../../contract/reports/copy-map.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { CopyEvidence } from "../sync/replication/copy-evidence.ts";
import { CopyMapRunner } from "./copy-map-runner.ts";
import type { CopyMapService, FileCopiesQuery, VerifyReceipt } from "./copy-map-service.ts";
import { OWN_SLOT } from "./counting.ts";
import { keptElsewhere } from "./kept-elsewhere.ts";
import { ListResponder } from "./list-responder.ts";
import type { HolderWithState, MappedCollection } from "./mapped-collection.ts";
import type { Mapping } from "./mapping.ts";
import type { CopyMapParts } from "./parts.ts";
import { fileOf, mapOf } from "./views.ts";

/** Looking at a map makes this archive ask the holders whose last response is older. */
const FRESH_MS = 15_000;
const MAX_FILES = 1_000;

export interface CopyMapComponents {
  readonly component: Component;
  readonly service: CopyMapService;
  readonly responder: ListResponder;
  readonly evidence: CopyEvidence;
}

interface Opened {
  readonly mapping: Mapping;
  readonly collection: MappedCollection;
}

export function createCopyMap(parts: CopyMapParts): CopyMapComponents {
  const runner = new CopyMapRunner(parts);
  const responder = new ListResponder(parts, runner);
  const { summaries, subscribe } = runner;
  const configOf = (name: string) => parts.collections().find((config) => config.name === name);
  /** @returns `undefined` if there is no such collection, or the store is failing */
  const withCollection = async <T>(name: string, signal: AbortSignal, use: (opened: Opened) => Promise<T>) => {
    const mapping = configOf(name) && (await runner.mapping(signal));
    mapping?.get(name)?.open();
    if (mapping !== undefined) await unlessAborted(mapping.refresh(), signal);
    const collection = mapping?.get(name);
    return mapping && collection && unlessAborted(use({ mapping, collection }), signal);
  };
  const service: CopyMapService = {
    summaries,
    subscribe,
    keepersOf: runner.keepersOf,
    holderIdsOf: runner.holderIdsOf,
    map: async (name, signal) => {
      const map = await withCollection(name, signal, (opened) => currentMap(parts, opened));
      const config = configOf(name);
      if (map !== undefined || config === undefined) return map;
      const computedAt = new Date(parts.nowMs()).toISOString();
      return { summary: runner.uncounted(config), computedAt, verified: [], claimed: [], holders: [] };
    },
    files: async (name, query, signal) =>
      (await withCollection(name, signal, ({ collection }) => filesOf(parts, collection, query, signal))) ??
      (configOf(name) && { files: [] }),
    file: (name, hash, signal) =>
      withCollection(name, signal, async ({ collection }) => {
        const [file] = await collection.call("find", { collection: name, hashes: [hash] });
        const states = collection.states();
        return file && fileOf(file, slotsOf(states, parts.nodeId()), collection.ruleOf(states));
      }),
    leave: responder.leave,
    keptElsewhere: (name, isPreview, signal) =>
      withCollection(name, signal, ({ mapping, collection }) =>
        keptElsewhere(collection, mapping.client, { isPreview, nowMs: parts.monotonicMs() }, signal),
      ),
    verifiedAmong: (name, nodeIds, signal) =>
      withCollection(name, signal, async ({ mapping, collection }) => {
        const { counts, rule, isReady } = await mapping.census(collection, nodeIds);
        const counted = rule.standings.filter((standing) => standing === "counted");
        return isReady ? (counts.verified[0]?.copies ?? counted.length) : undefined;
      }),
    verify: async (name, signal) =>
      (await withCollection(name, signal, (opened) => verify(parts, opened))) ??
      (configOf(name) && { accepted: [], skipped: [parts.nodeId()] }),
  };
  return { component: runner, service, evidence: runner.evidence, responder };
}

async function currentMap(parts: CopyMapParts, { mapping, collection }: Opened): Promise<CopyMap> {
  for (const { holder } of collection.states()) if (holder.isOlderThan(FRESH_MS, parts.monotonicMs())) holder.dueMs = 0;
  collection.enqueue();
  const names = { nodeId: parts.nodeId(), nameOf: parts.nameOf };
  return mapOf(await mapping.census(collection), names, parts.nowMs());
}

async function filesOf(
  { holdings, nodeId }: CopyMapParts,
  collection: MappedCollection,
  { onlyAtRisk, after, limit }: FileCopiesQuery,
  signal: AbortSignal,
): Promise<FileCopiesPage> {
  const { name } = collection;
  const states = collection.states();
  const rule = collection.ruleOf(states);
  const slots = slotsOf(states, nodeId());
  const query = { collection: name, rule, onlyAtRisk, after, limit: Math.max(1, Math.min(limit, MAX_FILES)) };
  const { files, next } = await collection.call("files", query);
  const held = await holdings.filesOf(
    files.map(({ hash }) => hash),
    signal,
  );
  const filenames = new Map(held.filter((file) => file.collection === name).map((file) => [file.hash, file.filename]));
  return { files: files.map((file) => ({ ...fileOf(file, slots, rule), filename: filenames.get(file.hash) })), next };
}

/** The node id at each slot. */
function slotsOf(states: readonly HolderWithState[], self: string): ReadonlyMap<number, string> {
  const slots = new Map([[OWN_SLOT, self]]);
  for (const { holder } of states) if (holder.slot !== undefined) slots.set(holder.slot, holder.peer);
  return slots;
}

async function verify(parts: CopyMapParts, { mapping, collection }: Opened): Promise<VerifyReceipt> {
  const { nodeId, monotonicMs } = parts;
  mapping.verifier.request(collection, "user");
  const receipt = { accepted: [nodeId()], skipped: [] as string[] };
  const asking = collection.states().map(async ({ holder }) => {
    const { peer } = holder;
    const run = collection.mayAsk(holder)
      ? await mapping.client.verify(peer, collection.refFor(holder)).catch(() => undefined)
      : undefined;
    receipt[run === undefined ? "skipped" : "accepted"].push(peer);
    holder.requestedVerification(run, monotonicMs());
    collection.enqueue();
  });
  await Promise.all(asking);
  return receipt;
}
