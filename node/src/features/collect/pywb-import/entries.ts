/** Writes the plan of an import as entries of a configuration file. Pure. */

import { Document, isMap, isSeq, type YAMLSeq } from "yaml";
import { messageOf } from "../../../contract/coded-error.ts";
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import type { Members } from "../../../contract/settings/entry-kind.ts";
import { MAX_DECLARED_SOURCES } from "../../../contract/settings/sources.ts";
import { StartError } from "../../../platform/config/errors.ts";
import { readYaml, type YamlDialect } from "../../../platform/config/read-yaml.ts";
import { SOURCE_PREFIX, sourceName } from "./names.ts";
import type { Plan, PlannedCollection } from "./plan.ts";

/** Of a source. */
const MAX_URLS = 64;
export const YAML_STYLE = { lineWidth: 0, aliasDuplicateObjects: false } as const;
/** The members of a collection that an import sets. Others, such as custodians and `exclude`, are the user's. */
const OWN_MEMBERS = ["access", "embargo", "embargoSeconds", "visibilityRules", "aliases", "description"];

function collectionEntry(collection: PlannedCollection): Members {
  const { name, access, embargoDays, visibilityRules, aliases, description } = collection;
  return {
    name,
    access,
    ...(embargoDays > 0 && { embargo: `${embargoDays * 24}h` }),
    ...(visibilityRules.length > 0 && { visibilityRules }),
    ...(aliases.length > 0 && { aliases }),
    shortTimestamps: "End",
    ...(Object.keys(description).length > 0 && { description }),
  };
}

type Location = { readonly folder: string } | { readonly urls: readonly string[] };

function sourcesOf({ collections }: Plan) {
  return collections.flatMap(({ name: collection, files: { folders, urls } }) => {
    const lists = Object.values(Object.groupBy(urls, (_url, at) => Math.floor(at / MAX_URLS)));
    const locations: Location[] = [
      ...folders.map(({ path }) => ({ folder: path })),
      ...lists.map((list = []) => ({ urls: list })),
    ];
    return locations.map((from, at) => {
      const name = sourceName(collection, "folder" in from ? from.folder : String(at - folders.length));
      return { name, collection, inPlace: true, from };
    });
  });
}

function checkSourceCount(count: number): void {
  if (count <= MAX_DECLARED_SOURCES) return;
  const reason = `the collections need ${count} sources, but an archive has at most ${MAX_DECLARED_SOURCES}; choose some with --collection`;
  throw new StartError("BAD_USAGE", { reason });
}

/** @throws {StartError} `BAD_CONFIG` */
export function documentToUpdate(file: string, text: string, dialect?: YamlDialect): Document {
  try {
    return readYaml(text, dialect);
  } catch (cause) {
    throw new StartError("BAD_CONFIG", { file, reason: `cannot be updated: ${messageOf(cause)}` }, { cause });
  }
}

/** A configuration file, whose other members and comments an import keeps. */
export class ConfigDocument {
  readonly #document: Document;
  readonly #isJson: boolean;

  /** @throws {StartError} `BAD_CONFIG` */
  constructor(file: string, text: string | undefined) {
    this.#isJson = file.endsWith(".json");
    this.#document = text === undefined || text.trim() === "" ? new Document({}) : documentToUpdate(file, text);
    const isList = (member: string) => !this.#document.has(member) || isSeq(this.#document.get(member));
    const hasComments = this.#isJson && /^\s*\/[/*]/m.test(text ?? "");
    if (hasComments || !isMap(this.#document.contents) || !["collections", "sources"].every(isList)) {
      const reason = "cannot be updated: expected YAML, or JSON without comments";
      throw new StartError("BAD_CONFIG", { file, reason });
    }
  }

  list(member: "collections" | "sources"): readonly Members[] {
    const list = membersOf(this.#document.toJS())[member];
    return Array.isArray(list) ? list.map(membersOf) : [];
  }

  /** The collections that an earlier import has created. */
  importedNames(): ReadonlySet<unknown> {
    return new Set(this.list("sources").flatMap(({ name, collection }) => (isImported(name) ? collection : [])));
  }

  /** @param custodians - node ids to add, by collection */
  apply(plan: Plan, custodians: ReadonlyMap<string, readonly string[]>): void {
    for (const collection of plan.collections) {
      const before = this.list("collections").find(({ name }) => name === collection.name) ?? {};
      const ids = [...new Set([before["custodians"] ?? [], custodians.get(collection.name) ?? []].flat())];
      this.#put(
        "collections",
        { ...collectionEntry(collection), ...(ids.length > 0 && { custodians: ids }) },
        OWN_MEMBERS,
      );
    }
    const sources = sourcesOf(plan);
    const isObsolete = ({ name, collection }: Members) =>
      isImported(name) &&
      plan.collections.some((one) => one.name === collection) &&
      !sources.some((one) => one.name === name);
    const written = this.list("sources");
    this.#sequence("sources").items = this.#sequence("sources").items.filter(
      (_item, at) => !isObsolete(written[at] ?? {}),
    );
    // A source that the user has switched to copying stays so.
    for (const source of sources) {
      const { inPlace = true } = written.find(({ name }) => name === source.name) ?? {};
      this.#put("sources", { ...source, inPlace }, []);
    }
    checkSourceCount(this.list("sources").length);
  }

  toString(): string {
    return this.#isJson ? `${JSON.stringify(this.#document.toJS(), null, 2)}\n` : this.#document.toString(YAML_STYLE);
  }

  /** A new list would override one that a merge key provides, so it starts with those items. */
  #sequence(member: "collections" | "sources"): YAMLSeq {
    if (!this.#document.has(member)) this.#document.set(member, this.#document.createNode(this.list(member)));
    return this.#document.get(member) as YAMLSeq;
  }

  #put(member: "collections" | "sources", entry: Members, replaced: readonly string[]): void {
    const at = this.list(member).findIndex(({ name }) => name === entry["name"]);
    const item = this.#sequence(member).items[at];
    if (!isMap(item)) {
      this.#sequence(member).add(this.#document.createNode(entry));
      return;
    }
    for (const key of replaced) if (!(key in entry)) item.delete(key);
    for (const [key, value] of Object.entries(entry)) item.set(key, this.#document.createNode(value));
  }
}

const isImported = (source: unknown): boolean => typeof source === "string" && source.startsWith(SOURCE_PREFIX);
