/** Entries of the kind `mirrors`. */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import {
  CLOSED_RULES,
  type CollectionRules,
  CollectionRulesSchema,
  rulesOf,
  stricterRules,
} from "../collections/collection-rules.ts";
import { recordedId } from "../identity/recorded-id.ts";
import { COLLECTIONS, DEFAULT_COLLECTION, type MirrorShow } from "./collections.ts";
import type { EntryKind, FieldProblem, Members } from "./entry-kind.ts";
import { NAME } from "./fields.ts";

/** Changes of the owner that wait for the holder's consent. */
export const CONSENT_KINDS = ["deletions", "fewerCopies", "opening", "custodians"] as const;
export type ConsentKind = (typeof CONSENT_KINDS)[number];

const flag = (description: string) => Type.Optional(Type.Boolean({ description, "x-absent": "false" }));
const bound = (description: string) =>
  Type.Optional(Type.String({ pattern: "^[0-9]{4,14}$", description, "x-absent": "no limit" }));

const { networks: _networks, ...RULES } = CollectionRulesSchema.properties;
const LocalRulesSchema = Type.Partial(Type.Object(RULES), {
  description: "Restrictions that apply here in addition to those of the owner.",
  "x-absent": "only the owner's rules apply",
});

export const MirrorSettingSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the local collection." }),
  peer: recordedId<"setting">({ description: "Node id of the owner." }),
  collection: Type.String({ ...NAME, description: "Name of the collection at the owner." }),
  sites: Type.Optional(
    Type.Array(Type.String({ pattern: "^[^\\s/*?#@]+$", maxLength: 253 }), {
      minItems: 1,
      maxItems: 100,
      description:
        "Copies only files with captures of these hosts or their subdomains, such as `example.org`, and the originals of their revisits.",
      "x-absent": "all sites",
    }),
  ),
  from: bound("Like `sites`, for captures from this time on: year, month, day and so on, as digits."),
  to: bound("Like `sites`, for captures up to this time, inclusive."),
  divided: flag("Divides the files among the holders by the owner's numbers of copies, instead of copying all."),
  indexOnly: flag(
    "Keeps only the captures and texts, and replays from the holders. It is not a copy. It cannot change later, or be " +
      "combined with `sites`, `from`, `to`, `divided` or `takeOver`.",
  ),
  fullText: Type.Optional(
    Type.Boolean({
      description:
        "`false`: the text of its pages is not indexed here, and searches ask the owner or other holders. It cannot " +
        "be combined with `divided` or `indexOnly`.",
      "x-absent": "true",
    }),
  ),
  rules: Type.Optional(LocalRulesSchema),
  consent: Type.Optional(
    Type.Object(
      {
        deletions: flag("Deletes the files that the owner withdraws. Otherwise they are hidden and kept."),
        fewerCopies: flag("Accepts lower numbers of copies."),
        opening: flag(
          "Accepts rules that show more, and the end of withdrawals, except for adoptions and moved files.",
        ),
        custodians: flag("Accepts new custodians, who may then copy restricted files from this archive."),
      },
      { description: "Changes made by the owner that are accepted in advance.", "x-absent": "each needs consent" },
    ),
  ),
  bandwidth: Type.Optional(
    Type.Integer({
      minimum: 1,
      maximum: Number.MAX_SAFE_INTEGER,
      description: "Bytes per second for all its transfers together.",
      "x-absent": "no limit",
    }),
  ),
  quota: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      description: "Bytes that its files may take. At this size it stops copying, and tells the owner.",
      "x-absent": "no limit",
    }),
  ),
  suspend: flag("Copies no files. Changes of rules and withdrawals still apply."),
  takeOver: flag(
    "Turns the existing local collection of this name into the mirror, without copying its files again. Files that " +
      "the owner lacks move to a new local collection.",
  ),
});

/** Entries of the owner `peer` have `participation`, which is in a campaign. Those of the owner `group` have `placed`. */
export type MirrorSetting = Static<typeof MirrorSettingSchema> & {
  readonly participation?: { readonly name: string; readonly keepAll: boolean };
  readonly placed?: { readonly group: string; readonly show: MirrorShow; readonly isStandby: boolean };
};

export const MIRRORS: EntryKind<MirrorSetting> = {
  schema: MirrorSettingSchema,
  editKind: "mirror",
  keyOf: ({ name }) => name,
  keyField: "name",
  derivedFields: ["participation", "placed"],
  problemOf: mirrorProblem,
  fallback: withRestrictionsOf,
};

/** The holder's own restrictions, as complete rules. */
export function localRulesOf({ rules }: Pick<MirrorSetting, "rules">): CollectionRules {
  return rulesOf({ ...DEFAULT_COLLECTION, ...rules, networks: [] });
}

function mirrorProblem(mirror: MirrorSetting): FieldProblem | undefined {
  const { name, from = "", to = "" } = mirror;
  if (from.padEnd(14, "0") > to.padEnd(14, "9")) return { path: "/to", problem: "the period ends before it begins" };
  const other = (["sites", "from", "to", "divided", "takeOver"] as const).find((member) => mirror[member]);
  if (mirror.indexOnly === true && other !== undefined) {
    return { path: `/${other}`, problem: "not possible for an index-only mirror, which covers the whole collection" };
  }
  if (mirror.fullText === false && (mirror.divided === true || mirror.indexOnly === true)) {
    const problem =
      mirror.divided === true
        ? "a divided mirror needs its full text, because the other holders search its part here"
        : "an index-only mirror needs its full text, because it is kept for searching";
    return { path: "/fullText", problem };
  }
  const found = COLLECTIONS.problemOf?.({ name, ...localRulesOf(mirror) });
  return found === undefined || found.path === "/name" ? found : { ...found, path: `/rules${found.path}` };
}

/** Restrictions, a suspension and the end of a consent apply even if the rest of the entry is invalid. */
function withRestrictionsOf(valid: MirrorSetting | undefined, written: Members): MirrorSetting | undefined {
  if (valid === undefined) return undefined;
  const { rules = {}, suspend = false } = written;
  const { name } = valid;
  const before = { name, ...localRulesOf(valid) };
  const added = Value.Check(LocalRulesSchema, rules)
    ? COLLECTIONS.fallback?.(before, { name, ...localRulesOf({ rules }) })
    : undefined;
  return {
    ...valid,
    rules: stricterRules(before, added ?? CLOSED_RULES),
    consent: {},
    ...(suspend === false ? {} : { suspend: true }),
  };
}
