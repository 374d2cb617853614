/**
 * Combines a description that was saved in the archive with the one in the collection's entry. For each field, the later
 * change applies. Pure.
 */
import type { CollectionDescription } from "../../contract/collections/collection-settings.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";

export type DeclaredDescription = NonNullable<CollectionConfig["description"]>;
type Field = keyof DeclaredDescription;
type Values = Required<DeclaredDescription>;

const UNSET: Values = { title: "", text: "", featured: false, silent: false };
const FIELDS = Object.keys(UNSET) as readonly Field[];

/** Forms remove the line feed at the end of a text. */
const isSame = (one: unknown, other: unknown): boolean => String(one).trim() === String(other).trim();

function valuesOf({ title, text, isFeatured = false, isSilent = false }: CollectionDescription): Values {
  return { title, text, featured: isFeatured, silent: isSilent };
}

/** The description with all fields that are declared. */
export function withDeclared(description: CollectionDescription, declared: DeclaredDescription): CollectionDescription {
  const { title = description.title, text = description.text, featured, silent } = declared;
  const changed = (flag: boolean | undefined, own = false) => flag !== undefined && flag !== own;
  return {
    ...{ ...description, title, text },
    ...(changed(featured, description.isFeatured) && { isFeatured: featured === true }),
    ...(changed(silent, description.isSilent) && { isSilent: silent === true }),
  };
}

/**
 * A field that is no longer declared is cleared, unless a user has given it another value.
 *
 * @param before - what was declared when `saved` was stored
 */
export function followingDeclared(
  saved: CollectionDescription,
  before: DeclaredDescription,
  now: DeclaredDescription,
): CollectionDescription {
  const own = valuesOf(saved);
  const changed = FIELDS.filter(
    (field) => now[field] !== before[field] && (now[field] !== undefined || isSame(own[field], before[field])),
  );
  return withDeclared(saved, Object.fromEntries(changed.map((field) => [field, now[field] ?? UNSET[field]])));
}

/** The declared fields that have another value in the description. */
export function overriddenFields(description: CollectionDescription, declared: DeclaredDescription): readonly Field[] {
  const own = valuesOf(description);
  return FIELDS.filter((field) => declared[field] !== undefined && !isSame(own[field], declared[field]));
}
