/** Chooses the names of imported collections and of their sources. Pure. */
import { hash } from "node:crypto";
import { type CollectionConfig, RESERVED_COLLECTION_NAMES } from "../../../contract/settings/collections.ts";
import { NAME } from "../../../contract/settings/fields.ts";
import { ROOT } from "./settings.ts";

/** An import replaces and removes only sources with such names. */
export const SOURCE_PREFIX = "pywb-";
/** Leaves room for a suffix. */
const MAX_STEM = 48;

/** The path of a collection in pywb. */
export const pathOf = (name: string): string => (name === ROOT ? "/" : `/${name}`);

/**
 * A collection keeps the name that an earlier import gave it. Otherwise its files would come under the rules of another.
 *
 * @param renamed - the choices of the user, by pywb's name
 * @returns by pywb's name
 */
export function chooseNames(
  names: readonly string[],
  renamed: ReadonlyMap<string, string>,
  existing: readonly Pick<CollectionConfig, "name" | "aliases">[],
): ReadonlyMap<string, string> {
  const chosen = new Map<string, string>();
  const isFree = (name: string) => isValidName(name) && ![...chosen.values()].includes(name);
  const isUnused = (name: string) => isFree(name) && !existing.some((collection) => collection.name === name);
  const earlier = (name: string) => existing.filter(({ aliases }) => aliases?.includes(pathOf(name)));
  const choices: readonly ((name: string) => string | undefined)[] = [
    (name) => renamed.get(name),
    (name) => (earlier(name).length === 1 ? earlier(name)[0]?.name : undefined),
    (name) => name,
    (name) => [stemOf(name, "_")].find(isUnused),
    (name) => `${stemOf(name, "_")}-${digestOf(name)}`,
  ];
  for (const choose of choices) {
    for (const name of names.filter((one) => !chosen.has(one))) {
      const choice = choose(name);
      if (choice !== undefined && isFree(choice)) chosen.set(name, choice);
    }
  }
  return chosen;
}

/** Depends only on the collection and the location, so that no other source ever gets the name. */
export function sourceName(collection: string, location: string): string {
  return `${SOURCE_PREFIX}${stemOf(collection)}-${digestOf(`${collection} ${location}`)}`;
}

export function isValidName(name: string): boolean {
  const isReserved = (RESERVED_COLLECTION_NAMES as readonly string[]).includes(name);
  return name.length <= NAME.maxLength && new RegExp(NAME.pattern).test(name) && !isReserved;
}

export function stemOf(name: string, kept = ""): string {
  const plain = name.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
  const stem = plain.replace(new RegExp(`[^a-z0-9${kept}]+`, "g"), "-").slice(0, MAX_STEM);
  return stem.replace(/^[-_]+|[-_]+$/g, "") || "collection";
}

const digestOf = (text: string): string => hash("sha256", text).slice(0, 6);
