/** Entries of the kind `collections`. */

import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { CollectionCostsSchema, costsOf } from "../collections/collection-costs.ts";
import {
  type CollectionRules,
  CollectionRulesSchema,
  DELETED_COLLECTION,
  fromStoredRules,
  isDeletedCollection,
  storedRules,
  stricterRules,
  trashedIn,
} from "../collections/collection-rules.ts";
import { isCompanionName } from "../collections/companion-name.ts";
import { type Custody, CustodySchema, custodyOf, narrowerCustody, readableCustody } from "../collections/custody.ts";
import { exclusionProblem } from "../collections/exclusions.ts";
import type { Placement } from "../collections/placement.ts";
import { withLayer } from "../collections/rule-layers.ts";
import { EVERY_ADDRESS, parseRule, restrictionIn, rulesProblem } from "../collections/visibility-rule.ts";
import { correctedAddress, type FoundMistake, typingMistake } from "../input/typed-address.ts";
import type { EntryKind, FieldProblem, Members } from "./entry-kind.ts";
import { NAME } from "./fields.ts";
import { copyCountsOf } from "./policies.ts";

/** Top-level paths that the node serves itself, so they cannot be collection names. */
export const RESERVED_COLLECTION_NAMES = [
  "api",
  "cdx",
  "wasapi",
  "timegate",
  "timemap",
  "memento",
  "healthz",
  "readyz",
  "metrics",
  "console",
] as const;

export const MAX_ALIASES = 32;
/** `/`, or segments without characters that end a path. */
export const ALIAS = { pattern: "^(/|(/[^/?#]+)+)$", maxLength: 255 };

export const CollectionConfigSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the collection, as it appears in paths." }),
  publicName: Type.Optional(
    Type.String({
      ...NAME,
      description:
        "Another name for readers, which the links of its pages use. Its own name and former public names keep " +
        "working. See [Give a collection another name](../curate/collections.md#give-a-collection-another-name).",
      "x-absent": "none",
    }),
  ),
  ...CollectionRulesSchema.properties,
  ...CustodySchema.properties,
  ...CollectionCostsSchema.properties,
  aliases: Type.Optional(
    Type.Array(Type.String(ALIAS), {
      maxItems: MAX_ALIASES,
      description:
        "Paths that the collection had in other software, such as `/Old_Name`, or `/` for links without a " +
        "collection. Links below them are redirected. A path that several collections share leads to `/memento/`.",
      "x-absent": "none",
    }),
  ),
  shortTimestamps: Type.Optional(
    Type.Union([Type.Literal("Start"), Type.Literal("End")], {
      description:
        "Whether a link with `2014` in place of a timestamp shows the capture nearest to the start of that year, or " +
        "to its end, as in pywb.",
      "x-absent": "`Start`",
    }),
  ),
  description: Type.Optional(
    Type.Object(
      {
        title: Type.Optional(Type.String({ maxLength: 200, description: "Shown instead of the name." })),
        text: Type.Optional(Type.String({ maxLength: 10_000, description: "What the collection holds." })),
        featured: Type.Optional(Type.Boolean({ description: "Show it first, and larger, on the home page." })),
        silent: Type.Optional(Type.Boolean({ description: "Report hidden pages to readers as not archived." })),
      },
      {
        description: "How it is presented. If a field is also set in the browser, the later change applies.",
        "x-absent": "none",
      },
    ),
  ),
});

/** How a mirror appears on this archive's own site. It makes no difference to peers. */
export type MirrorShow = "Listed" | "Unlisted" | "Hidden";

/** What the owner of a mirrored collection has decided, as far as it is in force here. */
export interface MirrorOrigin {
  /** Node id. */
  readonly owner: string;
  /** The owner's name for the collection. */
  readonly collection: string;
  /** The collection has index files in place of the owner's files. */
  readonly isIndexOnly?: boolean;
  /** Absent: `Listed`. */
  readonly show?: MirrorShow;
  readonly custodians: readonly string[];
  /** Absent: whoever may copy the files. */
  readonly holders?: readonly string[];
  /** The holders that stay admitted under restrictions. */
  readonly enforcers?: readonly string[];
  /** They decide about captures, in place of the lists of the entry. See `rule-layers.ts`. */
  readonly layers?: CollectionRules[];
  /** The archives with which this one crawls for the owner. The owner's trust in them counts for this collection. */
  readonly contributors?: readonly string[];
  readonly copies?: { readonly minCopies: number; readonly targetCopies: number; readonly maxCopies: number };
}

export type CollectionConfig = Static<typeof CollectionConfigSchema> & {
  /** Only entries of the owner `peer` have it. */
  readonly mirror?: MirrorOrigin;
  /** The holders that stay admitted under restrictions. It is derived from the signed record, and cannot be set. */
  readonly enforcers?: readonly string[];
  /** Set while it shows restricted copies: the only peers that all their sources allow. It cannot be set. */
  readonly copyReaders?: readonly string[];
  /** It is private only until a mistake in its entry is corrected. See `closedForNow`. */
  readonly hasMistake?: boolean;
  /** Follows from `group`, and cannot be set. Its custodians are among those of the entry. */
  readonly placement?: Placement;
  /** Its present and former public names. They are stored in the journal, and cannot be set. */
  readonly publicNames?: readonly string[];
};

/** The name that links use. A declared public name has no effect until it is stored. */
export function publicNameOf({ name, publicName = name, publicNames = [] }: CollectionConfig): string {
  return publicNames.includes(publicName) ? publicName : name;
}

/** Exists where neither the configuration file nor the operator lists collections. */
export const DEFAULT_COLLECTION: CollectionConfig = {
  name: "default",
  access: "Public",
  embargoSeconds: 0,
  exclude: [],
};

export const COLLECTIONS: EntryKind<CollectionConfig> = {
  schema: CollectionConfigSchema,
  editKind: "collection",
  keyOf: ({ name }) => name,
  keyField: "name",
  stored: { write: storedRules, read: (value) => fromStoredRules(value) ?? value },
  tombstone: {
    value: DELETED_COLLECTION,
    is: (stored) => isDeletedCollection(stored) || trashedIn(stored) !== undefined,
  },
  // Otherwise an entry with the same name would publish a dark copy.
  prevails: ({ mirror }) => mirror !== undefined,
  overriding: withDeclaredRules,
  derivedFields: ["mirror", "publicNames"],
  problemOf: collectionEntryProblem,
  fallback: withCustodyOf,
};

function withDeclaredRules({ name, mirror, ...own }: CollectionConfig, declared: CollectionConfig): CollectionConfig {
  const { rules, layers } = withLayer({ rules: own, layers: mirror?.layers }, { ...declared, networks: [] });
  const entry = { name, ...rules, ...costsOf({ ...declared, fullText: own.fullText ?? declared.fullText }) };
  if (mirror === undefined) return entry;
  const { layers: _layers, ...origin } = mirror;
  return { ...entry, mirror: { ...origin, ...(layers && { layers }) } };
}

function collectionEntryProblem(collection: CollectionConfig): FieldProblem | undefined {
  const { name, exclude, visibilityRules = [] } = collection;
  if (isReserved(name)) return { path: "/name", problem: `the name "${name}" is reserved for a path of the node` };
  for (const [index, text] of exclude.entries()) {
    const problem = exclusionProblem(text);
    if (problem !== undefined) return { path: `/exclude/${index}`, problem };
  }
  const found = rulesProblem(visibilityRules);
  return found ? { path: `/visibilityRules/${found.index}`, problem: found.problem } : copiesProblem(collection);
}

interface MistypedRule extends FieldProblem, FoundMistake {
  readonly address: string;
}

/** The first exclusion that has a valid form, but cannot match what was meant. It is valid, as in earlier releases. */
export function mistypedRule({ exclude, visibilityRules = [] }: CollectionRules): MistypedRule | undefined {
  const excluded = exclude.map((address, at) => ({ address, path: `/exclude/${at}` }));
  for (const [at, rule] of visibilityRules.map(parseRule).entries()) {
    if ("cause" in rule || rule.action === "allow" || rule.isLiteral === true) continue;
    excluded.push({ address: rule.address, path: `/visibilityRules/${at}` });
  }
  for (const one of excluded) {
    const mistake = typingMistake(one.address);
    if (mistake !== undefined) return { ...one, ...mistake };
  }
  return undefined;
}

/** A group makes the target number of copies, which defaults to the minimum. The minimum defaults to the target. */
export function groupCopiesOf(copies: Custody["copies"] = {}): ReturnType<typeof copyCountsOf> {
  const targetCopies = copies.targetCopies ?? copies.minCopies ?? copyCountsOf(copies).targetCopies;
  return copyCountsOf({ minCopies: targetCopies, ...copies, targetCopies });
}

export function copiesProblem({ copies = {} }: Custody): FieldProblem | undefined {
  const { minCopies, targetCopies, maxCopies } = copyCountsOf(copies);
  if (minCopies <= targetCopies && targetCopies <= maxCopies) return undefined;
  return { path: "/copies", problem: "the minimum, target and maximum number of copies must not decrease" };
}

/** An invalid entry can remove custodians and holders, but add none. That of a mirror stays a mirror. */
function withCustodyOf(valid: CollectionConfig | undefined, written: Members): CollectionConfig | undefined {
  const restricted = withRestrictionsOf(valid, written);
  if (restricted === undefined) return undefined;
  const { custodians: _custodians, holders: _holders, group: _group, ...rules } = restricted;
  const { copies: _copies, group: named, ...lists } = readableCustody(written);
  const mirror = written["mirror"] as MirrorOrigin | undefined;
  // A mistake must not release the holders in its group. No new ones are chosen while the entry is invalid.
  const group = written["group"] === undefined ? undefined : (valid?.group ?? named);
  const custody = { ...narrowerCustody(custodyOf(valid ?? {}), lists), ...(group !== undefined && { group }) };
  const { publicName, aliases, shortTimestamps, description } = valid ?? {};
  const shown = {
    ...(publicName && { publicName }),
    ...(aliases && { aliases }),
    ...(shortTimestamps && { shortTimestamps }),
    ...(description && { description }),
  };
  return { ...rules, ...shown, ...custody, ...costsOf(valid ?? written), ...(mirror && { mirror }) };
}

const isUsable = (exclusion: string): boolean => exclusionProblem(exclusion) === undefined;

/** The members that close a collection whose entry has a mistake. @param access - as it is written */
export const closedForNow = (access: unknown): Pick<CollectionConfig, "access" | "networks" | "hasMistake"> => ({
  access: "Private",
  networks: [],
  ...(access !== "Private" && { hasMistake: true }),
});

const isReserved = (name: string): boolean =>
  isCompanionName(name) || (RESERVED_COLLECTION_NAMES as readonly string[]).includes(name);

/**
 * Adds the restrictions of an invalid entry to the last valid one. The collection is private if it has never been
 * valid, or if its restrictions cannot be read.
 */
function withRestrictionsOf(valid: CollectionConfig | undefined, written: Members): CollectionConfig | undefined {
  const { name, access, embargoSeconds, exclude, visibilityRules, networks } = written;
  const fields = CollectionConfigSchema.properties;
  if (!Value.Check(fields.name, name) || isReserved(name)) return undefined;
  const closed: CollectionConfig = { ...(valid ?? { ...DEFAULT_COLLECTION, name }), ...closedForNow(access) };
  const base = valid ?? closed;
  const rules = { access, embargoSeconds, exclude, visibilityRules: visibilityRules ?? [] };
  if (!Value.Check(CollectionRulesSchema, rules)) return closed;
  const hasUnusable = rules.exclude.some((text) => ![text, correctedAddress(text)].some(isUsable));
  const readable = {
    ...rules,
    exclude: rules.exclude.flatMap((text) => [text, correctedAddress(text)].find(isUsable) ?? []),
    // Nobody knows what an unusable exclusion means, so no exception can stay beside it.
    visibilityRules: hasUnusable
      ? [`exclude ${EVERY_ADDRESS}`]
      : rules.visibilityRules.flatMap(
          (text) => restrictionIn(text) ?? (rulesProblem([text]) === undefined ? text : []),
        ),
    networks: (base.networks ?? []).filter((one) => Array.isArray(networks) && networks.includes(one)),
  };
  const restricted = stricterRules(base, readable);
  const mistake = restricted.access === "Private" && closedForNow(access).hasMistake === true && { hasMistake: true };
  return { name, ...restricted, ...mistake, ...(base.networks && { networks: restricted.networks ?? [] }) };
}
