/**
 * The sources of ArchiveCollections. Each entry says what it may use, and the node enforces that at every access, as it
 * does for the sources of users: only it sees symbolic links, redirects and the addresses of hosts. Pure.
 */
import { type ConfinedSource, entryProblem } from "@archivestream/node/contract";
import { timesProblem } from "../../../cluster/schedule.ts";
import type { CollectionRefusal } from "../../../model/collection-delivery.ts";
import { matchesName } from "../../../model/collections.ts";
import type { EffectiveNode } from "../effective.ts";
import { credentialsFolder, volumeFolder } from "../settings/entry-paths.ts";
import { insideOf, sourceOf } from "../settings/sources.ts";
import type { Admitted } from "./admission.ts";
import type { DeclaredObject } from "./declared.ts";
import { notAllowed } from "./entry.ts";

type Source = NonNullable<DeclaredObject["spec"]["sources"]>[number];

/** Of all objects of one archive. Each is a task of the primary. */
const MAX_SOURCES = 256;

export class ObjectSources {
  readonly entries: ConfinedSource[] = [];
  readonly #node: EffectiveNode;
  /** The last valid sources, by UID of their object. */
  readonly #before: ReadonlyMap<string, readonly Source[] | undefined>;
  /** The collection that has each name. A source keeps its name, however old the object is that asks for it later. */
  readonly #owners = new Map<string, string>();

  constructor(node: EffectiveNode, admitted: readonly Admitted[], before: readonly DeclaredObject[]) {
    this.#node = node;
    this.#before = new Map(before.map(({ metadata, spec }) => [metadata.uid, spec.sources]));
    for (const { object, name: collection } of admitted) {
      for (const { name } of object.spec.sources ?? [])
        if (this.#lastValid(object, name) !== undefined) this.#owners.set(name, collection);
    }
  }

  /** @returns the sources that apply */
  add({ object, name: collection }: Admitted): { sources: readonly Source[]; refusals: readonly CollectionRefusal[] } {
    const refusals: CollectionRefusal[] = [];
    const sources = (object.spec.sources ?? []).flatMap((written) => {
      const problem = problemOf(written, collection);
      if (problem !== undefined)
        refusals.push({ reason: "InvalidSpec", message: `spec.sources[${written.name}]: ${problem}` });
      const source = problem === undefined ? written : this.#lastValid(object, written.name);
      const found = source && (this.#refusalOf(source, collection) ?? confined(source, collection, this.#node));
      if (source === undefined || found === undefined) return [];
      if ("reason" in found) {
        refusals.push(found);
        return [];
      }
      this.#owners.set(source.name, collection);
      this.entries.push(found);
      return [source];
    });
    return { sources, refusals };
  }

  #lastValid({ metadata }: DeclaredObject, name: string): Source | undefined {
    return this.#before.get(metadata.uid)?.find((one) => one.name === name);
  }

  #refusalOf({ name }: Source, collection: string): CollectionRefusal | undefined {
    const isInline = this.#node.spec.ingest?.some((one) => one.name === name) === true;
    const leftOut = `the source ${name} is left out, because`;
    if (isInline || (this.#owners.get(name) ?? collection) !== collection) {
      const message = `${leftOut} ${isInline ? "spec.ingest of the ArchiveNode" : "another collection"} has a source with this name`;
      return { reason: "NotAllowed", message };
    }
    if (this.#owners.has(name) || this.#owners.size < MAX_SOURCES) return undefined;
    return { reason: "NotAllowed", message: `${leftOut} the archive's objects have ${MAX_SOURCES} sources` };
  }
}

function problemOf(source: Source, collection: string): string | undefined {
  const ofSchedule = timesProblem(source);
  if (ofSchedule !== undefined) return ofSchedule;
  const entry = sourceOf(source, collection);
  return entry === undefined ? "this release does not know its location" : entryProblem("sources", entry)?.problem;
}

function confined(
  source: Source,
  collection: string,
  node: EffectiveNode,
): ConfinedSource | CollectionRefusal | undefined {
  const { volumes = [], credentials = [], hosts = [] } = node.spec.allowInCollections ?? {};
  const { name, volume, s3, azure, wasapi } = source;
  const entry = sourceOf(source, collection);
  const mayUse = (one: { readonly collections?: readonly string[] }) =>
    matchesName(one.collections ?? ["*"], collection);
  if (volume !== undefined) {
    const { claimName, path } = volume;
    const folders = volumes
      .filter((one) => one.claimName === claimName && mayUse(one))
      .map((one) => insideOf(one.path))
      .filter((root) => `${insideOf(path)}/`.startsWith(`${root}/`))
      .map((root) => `${volumeFolder(claimName)}${root}`);
    if (folders.length === 0) return notAllowed(node, `the folder of the source ${name}`, "volumes");
    return entry && { ...entry, confinedTo: { folders } };
  }
  const secret = (s3 ?? azure ?? wasapi)?.credentialsRef?.name;
  if (secret === undefined) return entry && { ...entry, confinedTo: { hosts: [...hosts] } };
  if (!credentials.some((one) => one.secretRef.name === secret && mayUse(one)))
    return notAllowed(node, `the source ${name} with the Secret ${secret}`, "credentials");
  return entry && { ...entry, confinedTo: { hosts: [...hosts], credentials: [credentialsFolder(secret)] } };
}
