/** A SyncPolicy as a mirror: what it follows, and its state. */
import { collectionName, embargo, exclude, visibilityRules } from "../archive-node/collection.ts";
import { byteCount, count, NAME_IN_ARCHIVE, nodeID, objectName, quantity, reference } from "../schema/formats.ts";
import { wholeBytesRule } from "../schema/meaning.ts";
import { boolean, type CelRule, cel, enumOf, object, set, string } from "../schema/structure.ts";

/** Fields of a SyncPolicy that a mirror does not have. */
const POLICY_FIELDS = [
  "peerSelector",
  "direction",
  "collections",
  "schedule",
  "interval",
  "timeZone",
  "jitter",
  "windows",
  "verification",
  "conflict",
  "failure",
  "replication",
  "mode",
] as const;
const POLICY_LIMITS = ["dailyQuota", "concurrency", "maxItemSize"] as const;
const NOT_WITH_INDEX = ["sites", "from", "to", "divided", "takeOver"] as const;

const anyOf = (parent: string, fields: readonly string[]) =>
  fields.map((field) => `has(${parent}.${field})`).join(" || ");

export const MIRROR_RULES: readonly CelRule[] = [
  cel({
    id: "mirror-without-policy-fields",
    rule: `!has(self.mirror) || !(${anyOf("self", POLICY_FIELDS)})`,
    message: `a mirror follows one collection of one peer at all times: remove ${POLICY_FIELDS.join(", ")}`,
    fieldPath: ".mirror",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "mirror-limits",
    rule: `!has(self.mirror) || !has(self.limits) || !(${anyOf("self.limits", POLICY_LIMITS)})`,
    message: `of the limits, a mirror has only bandwidth: remove ${POLICY_LIMITS.join(", ")}`,
    fieldPath: ".limits",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "mirror-without-include-copies",
    rule: "!has(self.includeCopies) || !has(self.mirror)",
    message: "a mirror follows the collection as its owner offers it: remove includeCopies",
    fieldPath: ".includeCopies",
    reason: "FieldValueForbidden",
  }),
];

const flag = (description: string) => boolean({ description, absent: "false." });
const date = (description: string) =>
  string(
    { description, absent: "No limit." },
    {
      maxLength: 10,
      pattern: "^[0-9]{4}(-[0-9]{2}){0,2}$",
      expected: "a year, month or day, such as 2014, 2014-06 or 2014-06-30",
    },
  );

const rules = object(
  {
    description: "Restrictions that apply here in addition to those of the owner.",
    absent: "Only the owner's rules apply.",
  },
  {
    optional: {
      access: enumOf(
        { description: "Anything but `Public` hides the mirror from all readers.", absent: "As at the owner." },
        ["Public", "Federation", "Private"],
      ),
      embargo,
      exclude,
      visibilityRules,
    },
  },
);

const consent = object(
  {
    description:
      "Which changes made by the owner are accepted in advance. Others wait, and the ConsentPending condition names them. Stricter rules always apply at once.",
    absent: "Each of these changes needs consent.",
  },
  {
    optional: {
      deletions: flag("Deletes the files that the owner withdraws. Otherwise they are hidden and kept."),
      fewerCopies: flag("Accepts lower numbers of copies."),
      opening: flag("Accepts rules that show more, and the end of withdrawals, except for adoptions and moved files."),
      custodians: flag("Accepts new custodians, who may then copy restricted files from this archive."),
    },
  },
);

export const mirror = object(
  {
    description:
      "Makes the policy a mirror: a read-only collection that follows one collection of a peer, with its description, rules and withdrawals. Of the other fields, it can have `nodeName`, `nodeSelector`, `limits.bandwidth`, `priority` and `suspend`. A suspended mirror copies no files, but still follows rules and withdrawals.",
    absent: "Files are merged into the collections of the same names.",
    cel: [
      cel({
        id: "mirror-source-immutable",
        rule: "self.name == oldSelf.name && self.collection == oldSelf.collection",
        message: "mirror.name and mirror.collection cannot change: create another SyncPolicy",
        reason: "FieldValueForbidden",
      }),
      cel({
        id: "mirror-index-only-immutable",
        rule: "(has(self.indexOnly) && self.indexOnly) == (has(oldSelf.indexOnly) && oldSelf.indexOnly)",
        message: "mirror.indexOnly cannot change: remove the mirror with its files, and create another SyncPolicy",
        reason: "FieldValueForbidden",
      }),
      cel({
        id: "mirror-index-only-whole",
        rule: `!has(self.indexOnly) || !self.indexOnly || !(${anyOf("self", NOT_WITH_INDEX)})`,
        message: `an index-only mirror covers the whole collection: remove ${NOT_WITH_INDEX.join(", ")}`,
        reason: "FieldValueForbidden",
      }),
      cel({
        id: "mirror-needs-full-text",
        rule: "!has(self.fullText) || self.fullText || !((has(self.divided) && self.divided) || (has(self.indexOnly) && self.indexOnly))",
        message: "a divided or index-only mirror needs its full text: remove fullText",
        reason: "FieldValueForbidden",
      }),
    ],
  },
  {
    required: {
      name: collectionName("mirror", "mirror.name", "Name of the local collection, and the first part of its URLs."),
      peerRef: reference({ description: "The FederationPeer that owns the collection." }),
      collection: string({ description: "Name of the collection at the owner." }, { minLength: 1, ...NAME_IN_ARCHIVE }),
    },
    optional: {
      sites: set(
        {
          description:
            "Copies only files with captures of these hosts or their subdomains, and the files to which their revisits refer.",
          absent: "All sites.",
        },
        string(
          { description: "Host, such as `example.org`." },
          { maxLength: 253, pattern: "^[^\\s/*?#@]+$", expected: "a host such as example.org, without https:// or *" },
        ),
        { minItems: 1, maxItems: 100 },
      ),
      from: date('Like `sites`, for captures from this year, month or day on, such as `"2014"` or `"2014-05"`.'),
      to: date("Like `sites`, for captures up to this year, month or day, inclusive."),
      divided: flag("Divides the files among the holders by the owner's numbers of copies, instead of copying all."),
      indexOnly: flag(
        "Keeps only the index of captures and their texts, answers searches, and replays from the holders. It does not count as a copy.",
      ),
      fullText: boolean({
        description:
          "`false`: the text of its pages is not indexed here, and searches ask the owner or other holders. Not for a divided or index-only mirror.",
        absent: "true.",
      }),
      quota: quantity({
        description: "Space that its files may take. At this size it stops copying, and tells the owner.",
        absent: "No limit.",
        cel: [wholeBytesRule("mirror-quota-bytes", "mirror.quota")],
      }),
      rules,
      consent,
      takeOver: flag(
        "Turns the existing collection `name` into the mirror, without copying its files again. Files that the owner lacks move to a new collection.",
      ),
    },
  },
);

const state = (description: string) =>
  enumOf({ description }, ["Conflict", "Refused", "Closed", "OwnerUnreachable", "Waiting", "Following"]);

export const mirrorStatus = object(
  { description: "Present for a mirror." },
  {
    optional: {
      state: state("The most severe state at any node; see the reasons of the Ready condition."),
      owner: object(
        { description: "The owner. The mirror keeps it if its FederationPeer is deleted or loses its node id." },
        {
          required: {
            peer: objectName({ description: "Name of the FederationPeer." }),
            nodeID: nodeID({ description: "Its node id." }),
          },
        },
      ),
    },
  },
);

export const mirrorAtNode = object(
  { description: "The mirror at this node." },
  {
    required: {
      state: state("Whether it follows its owner."),
      files: count({ description: "Files that this node stores." }),
      bytes: byteCount({ description: "Their size." }),
    },
    optional: { dark: boolean({ description: "It keeps content that the public may not see." }) },
  },
);
