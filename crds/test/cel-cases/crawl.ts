/** Cases of the rules of a Crawl. */
import { type RuleCases, ref, SCHEDULES, type Spec, selectors, TIME_ZONES, texts } from "./case.ts";

const PLACE = { collection: "news", nodes: [ref("a")] };
const SEEDS = { seeds: ["https://example.org/"] };
const JOIN = { join: { peerRef: ref("library"), campaign: "elections" } };
const crawl = (more: Spec = {}): Spec => ({ ...PLACE, ...SEEDS, ...more });

function cases(accepts: Readonly<Record<string, Spec>>, refuses: Readonly<Record<string, Spec>>): RuleCases {
  const listed = (specs: Readonly<Record<string, Spec>>) => Object.entries(specs).map(([why, spec]) => ({ why, spec }));
  return { kind: "Crawl", accepts: listed(accepts), refuses: listed(refuses) };
}

const FORMS = { good: ["news_2026"], bad: ["News"] };
const RESERVED = { good: ["apis"], bad: ["api"] };
const inSpec = (collection: string) => crawl({ collection });
const atNode = (collection: string) => crawl({ nodes: [{ name: "a", collection }] });
const withStep = (step: Spec) => crawl({ steps: [{ url: "https://example.org/", do: [step] }] });
const assigned = (to: Spec) => crawl({ assign: [{ site: "example.org", ...to }] });

export const CRAWL_CASES: Readonly<Record<string, RuleCases>> = {
  "crawl-object-nodes": cases(
    { names: crawl(), "a selector": { collection: "news", ...SEEDS, nodeSelector: {} } },
    { neither: { collection: "news", ...SEEDS }, both: crawl({ nodeSelector: {} }) },
  ),
  "crawl-object-seeds": cases(
    { seeds: crawl(), lists: { ...PLACE, seedsRefs: [ref("one"), ref("two")] }, join: { ...PLACE, ...JOIN } },
    { nothing: PLACE },
  ),
  "crawl-object-join-alone": cases(
    { "own limits": { ...PLACE, ...JOIN, capacity: 2, limits: { pages: 10 } } },
    { seeds: crawl(JOIN), invite: { ...PLACE, ...JOIN, invite: [ref("museum")] } },
  ),
  "crawl-object-group-without-join": cases(
    { owner: crawl({ group: "heritage" }) },
    { participant: { ...PLACE, ...JOIN, group: "heritage" } },
  ),
  "crawl-object-join-stays": {
    kind: "Crawl",
    accepts: [{ why: "another field", old: { ...PLACE, ...JOIN }, spec: { ...PLACE, ...JOIN, capacity: 1 } }],
    refuses: [
      { why: "added", old: crawl(), spec: { ...PLACE, ...JOIN } },
      { why: "removed", old: { ...PLACE, ...JOIN }, spec: crawl() },
    ],
  },
  "crawl-object-name": {
    kind: "Crawl",
    accepts: [{ why: "50 characters", name: "a".repeat(50), spec: crawl() }],
    refuses: [
      { why: "51 characters", name: "a".repeat(51), spec: crawl() },
      { why: "a dot", name: "example.org", spec: crawl() },
    ],
  },
  "crawl-object-collection-name-form": texts("Crawl", inSpec, FORMS),
  "crawl-object-collection-name-reserved": texts("Crawl", inSpec, RESERVED),
  "crawl-object-node-collection-name-form": texts("Crawl", atNode, FORMS),
  "crawl-object-node-collection-name-reserved": texts("Crawl", atNode, RESERVED),
  "crawl-object-node-selector-expressions": selectors("Crawl", (nodeSelector) => ({
    collection: "news",
    ...SEEDS,
    nodeSelector,
  })),
  "crawl-object-schedule": texts("Crawl", (schedule) => crawl({ schedule }), SCHEDULES),
  "crawl-object-time-zone": texts("Crawl", (timeZone) => crawl({ schedule: "@daily", timeZone }), TIME_ZONES),
  "crawl-object-time-zone-without-join": cases(
    { owner: crawl({ timeZone: "UTC" }) },
    { participant: { ...PLACE, ...JOIN, timeZone: "UTC" } },
  ),
  "crawl-object-linked-pages-without-join": cases(
    { owner: crawl({ linkedPages: true }) },
    { participant: { ...PLACE, ...JOIN, linkedPages: true } },
  ),
  "crawl-object-posts-without-join": cases(
    { owner: crawl({ readOnlyPosts: ["https://example.org/list"] }) },
    { participant: { ...PLACE, ...JOIN, readOnlyPosts: ["https://example.org/list"] } },
  ),
  "crawl-object-lease-range": texts("Crawl", (lease) => crawl({ lease }), {
    good: ["5s", "24h", "1d", "0d5s"],
    bad: ["4s", "25h", "1d1s", "1w", "299y9999w99999d"],
  }),
  "crawl-object-one-step": cases(
    { click: withStep({ click: "a" }), type: withStep({ type: "x", into: "input" }) },
    { two: withStep({ click: "a", wait: "b" }), "type alone": withStep({ type: "x" }) },
  ),
  "crawl-object-assign-one-of": cases(
    { node: assigned({ node: "a" }), peer: assigned({ peer: "library" }) },
    { neither: assigned({}), both: assigned({ node: "a", peer: "library" }) },
  ),
};
