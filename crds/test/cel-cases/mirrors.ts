/** Both ways through the rules about mirrors, custodians and copies, by the rule's id. */
import { ID, type RuleCases, ref, type Spec, texts } from "./case.ts";

const MIRROR = { name: "their-news", peerRef: ref("library"), collection: "news" };
const mirror = (fields: object = {}, others: object = {}): Spec => ({
  nodeSelector: {},
  mirror: { ...MIRROR, ...fields },
  ...others,
});
const named = (name: string) => mirror({ name });
const collection = (fields: object): Spec => ({ collections: [{ name: "news", access: "Private", ...fields }] });

const archives = (field: string): RuleCases => ({
  kind: "ArchiveNode",
  accepts: [{ why: "one of each", spec: collection({ [field]: [{ peerRef: ref("annex") }, { nodeID: ID }] }) }],
  refuses: [
    { why: "both", spec: collection({ [field]: [{ peerRef: ref("annex"), nodeID: ID }] }) },
    { why: "neither", spec: collection({ [field]: [{}] }) },
  ],
});

export const MIRROR_CASES: Readonly<Record<string, RuleCases>> = {
  "mirror-without-policy-fields": {
    kind: "SyncPolicy",
    accepts: [
      {
        why: "every field of a mirror",
        spec: mirror(
          {
            sites: ["example.org"],
            from: "2014",
            to: "2015-06-30",
            divided: true,
            rules: { access: "Federation", embargo: "24h", exclude: ["example.net"], visibilityRules: ["exclude *"] },
            consent: { deletions: true, fewerCopies: true, opening: true, custodians: true },
            takeOver: true,
          },
          { priority: 1, suspend: true },
        ),
      },
    ],
    refuses: [
      { why: "a peer selector", spec: mirror({}, { peerSelector: {} }) },
      { why: "an interval", spec: mirror({}, { interval: "1h" }) },
      { why: "a dry run", spec: mirror({}, { mode: "DryRun" }) },
    ],
  },
  "mirror-limits": {
    kind: "SyncPolicy",
    accepts: [{ why: "bandwidth", spec: mirror({}, { limits: { bandwidth: "10Mi" } }) }],
    refuses: [{ why: "a quota", spec: mirror({}, { limits: { dailyQuota: "1Gi" } }) }],
  },
  "mirror-without-include-copies": {
    kind: "SyncPolicy",
    accepts: [
      { why: "a mirror", spec: mirror() },
      { why: "a policy", spec: { nodeSelector: {}, peerSelector: {}, interval: "1h", includeCopies: true } },
    ],
    refuses: [
      { why: "true", spec: mirror({}, { includeCopies: true }) },
      { why: "false", spec: mirror({}, { includeCopies: false }) },
    ],
  },
  "mirror-source-immutable": {
    kind: "SyncPolicy",
    accepts: [
      { why: "another FederationPeer", old: mirror(), spec: mirror({ peerRef: ref("rebuilt") }) },
      { why: "from a policy", old: { nodeSelector: {}, peerSelector: {}, interval: "1h" }, spec: mirror() },
    ],
    refuses: [
      { why: "the local name", old: mirror(), spec: named("other") },
      { why: "the owner's name", old: mirror(), spec: mirror({ collection: "other" }) },
    ],
  },
  "mirror-index-only-immutable": {
    kind: "SyncPolicy",
    accepts: [{ why: "the default written out", old: mirror(), spec: mirror({ indexOnly: false }) }],
    refuses: [
      { why: "to an index", old: mirror(), spec: mirror({ indexOnly: true }) },
      { why: "to a copy", old: mirror({ indexOnly: true }), spec: mirror() },
    ],
  },
  "mirror-needs-full-text": {
    kind: "SyncPolicy",
    accepts: [
      { why: "a whole copy", spec: mirror({ fullText: false, divided: false }) },
      { why: "the default written out", spec: mirror({ fullText: true, divided: true }) },
    ],
    refuses: [
      { why: "divided", spec: mirror({ fullText: false, divided: true }) },
      { why: "index-only", spec: mirror({ fullText: false, indexOnly: true }) },
    ],
  },
  "mirror-index-only-whole": {
    kind: "SyncPolicy",
    accepts: [{ why: "with rules", spec: mirror({ indexOnly: true, rules: { exclude: ["example.net"] } }) }],
    refuses: [
      { why: "with sites", spec: mirror({ indexOnly: true, sites: ["example.org"] }) },
      { why: "divided", spec: mirror({ indexOnly: true, divided: true }) },
    ],
  },
  "mirror-name-form": texts("SyncPolicy", named, { good: ["their_news-2"], bad: ["News", "news-"] }),
  "mirror-name-reserved": texts("SyncPolicy", named, { good: ["apis"], bad: ["api"] }),
  "collection-custodians-one-of": archives("custodians"),
  "collection-holders-one-of": archives("holders"),
  "collection-copies-order": {
    kind: "ArchiveNode",
    accepts: [{ why: "only the minimum", spec: collection({ copies: { minCopies: 3 } }) }],
    refuses: [{ why: "target under min", spec: collection({ copies: { minCopies: 3, targetCopies: 2 } }) }],
  },
};
