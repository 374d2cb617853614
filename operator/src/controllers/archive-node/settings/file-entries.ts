/**
 * The entries in the configuration file, in a form that every release accepts and enforces. Pods with a settings
 * document ignore them, but the file always has them: a pod of an earlier release may restart during a rollout. Pure.
 */

import {
  CLOSED_RULES,
  type CollectionConfig,
  type CrawlConfig,
  releasedRules,
  type SourceConfig,
} from "@archivestream/node/contract";
import { isUnenforceable, unknownOptions } from "../../../model/unknown-options.ts";
import { folderClaims } from "../destinations.ts";
import type { EffectiveNode } from "../effective.ts";
import { entriesOf, notificationsOf } from "./entries.ts";
import { mountedPaths } from "./entry-paths.ts";

const RELEASED_LOCATIONS = ["folder", "urls", "wasapi", "s3"] as const;
/** Released nodes do not start without a collection. */
const NO_COLLECTION: CollectionConfig = { name: "default", ...CLOSED_RULES, networks: [] };

export function fileEntries(node: EffectiveNode) {
  const paths = mountedPaths(node.spec);
  const { collections, crawls, sources } = entriesOf(node, paths);
  // Released nodes do not start with one of these.
  const whyOmitted = (entry: CrawlConfig | SourceConfig): string | undefined => {
    const field = `spec.${"from" in entry ? "ingest" : "crawl"}[${entry.name}]`;
    if (!collections.some(({ name }) => name === entry.collection))
      return `${field} has no effect, because ${entry.collection} is not in spec.collections`;
    // It would fetch from the wrong place.
    if ("proxy" in entry) return `${field} does not run, because it has a proxy`;
    const effect = "from" in entry ? sourceObstacle(entry) : crawlObstacle(entry);
    return effect && `${field} ${effect}`;
  };
  // An ArchiveCollection reports its own fields.
  const inline = collections.filter(({ name }) => node.spec.collections?.some((one) => one.name === name));
  const stricter = inline
    .filter(({ visibilityRules }) => visibilityRules !== undefined)
    .map(
      ({ name }) =>
        `spec.collections[${name}].visibilityRules are replaced by exclusions without exceptions or periods`,
    );
  const custody = inline
    .filter(({ custodians, holders, copies }) => custodians ?? holders ?? copies)
    .map(
      ({ name }) =>
        `spec.collections[${name}] cannot be mirrored, and its custodians, holders and copies have no effect`,
    );
  const indexed = inline
    .filter(({ fullText }) => fullText === false)
    .map(({ name }) => `spec.collections[${name}].fullText has no effect`);
  const described = (node.spec.collections ?? [])
    .filter(({ sites = [] }) => sites.length > 0)
    .map(({ name }) => `spec.collections[${name}].sites has no effect`);
  const { provider, encryption, kmsKey } = node.spec.storage?.objectStore ?? {};
  const storage = [
    ...(provider === "Azure" ? ["spec.storage.objectStore cannot be in Azure"] : []),
    ...((encryption ?? kmsKey) ? ["spec.storage.objectStore.encryption and kmsKey have no effect"] : []),
  ];
  return {
    // Released nodes ignore custodians, holders and copies. A pod of this release starts from the file after a change of
    // spec.image, and would revoke its mirrors without them.
    collections: (collections.length > 0 ? collections : [NO_COLLECTION]).map((collection) =>
      releasedRules(collection),
    ),
    crawls: crawls.filter((crawl) => whyOmitted(crawl) === undefined),
    sources: sources.filter((source) => whyOmitted(source) === undefined),
    notifications: notificationsOf(node.spec, paths),
    /** How they differ from the spec. */
    unsupported: [
      ...ignoredConnections(node),
      ...storage,
      ...folderClaims(node.spec).map(({ field }) => `it cannot start with ${field}`),
      ...(node.spec.appearance === undefined ? [] : ["spec.appearance has no effect"]),
      ...(node.spec.translations === undefined ? [] : ["spec.translations has no effect"]),
      ...(node.spec.watches === undefined ? [] : ["spec.watches has no effect"]),
      ...stricter,
      ...custody,
      ...indexed,
      ...described,
      ...[...crawls, ...sources].flatMap((entry) => whyOmitted(entry) ?? []),
    ],
  };
}

function crawlObstacle(crawl: CrawlConfig): string | undefined {
  return isUnenforceable(unknownOptions([undefined]), crawl)
    ? "does not run, because it would fetch too much"
    : undefined;
}

function sourceObstacle(source: SourceConfig): string | undefined {
  // It would copy all files.
  if (source.inPlace === true) return "has no effect, because it has inPlace";
  return RELEASED_LOCATIONS.some((member) => member in source.from) ? undefined : "has no effect";
}

function ignoredConnections({ spec, outgoing }: EffectiveNode): readonly string[] {
  const proxy = spec.outgoingProxy === undefined ? "the chart's outgoingProxy" : "spec.outgoingProxy";
  const cas = outgoing.additionalCAs === "operator" ? "the chart's additionalCAs" : "spec.additionalCAs";
  return [
    ...(outgoing.proxy === undefined ? [] : [`it ignores ${proxy} and connects directly`]),
    ...(outgoing.additionalCAs === undefined ? [] : [`it ignores ${cas}`]),
    ...(spec.relay?.mode === "Enabled" ? ["spec.relay has no effect"] : []),
  ];
}
