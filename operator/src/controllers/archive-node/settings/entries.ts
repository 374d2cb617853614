/** Converts a spec to the entries of the settings model. Pure. */

import {
  APPEARANCE_FIELDS,
  appearanceEntries,
  archiveNodeField,
  type NodeConfig,
  type RelaySetting,
} from "@archivestream/node/contract";
import { bytesOf, given } from "../../../model/speed-limits.ts";
import type { EffectiveNode } from "../effective.ts";
import { crawlOf } from "./crawls.ts";
import { defaultCollection } from "./default-collections.ts";
import { notificationFile, type SeedListHashes } from "./entry-paths.ts";
import { sourceOf } from "./sources.ts";

const WEBHOOK_FORMATS = { JSON: "json", Teams: "teams", Discord: "discord", Slack: "slack" } as const;

export function entriesOf(node: EffectiveNode, seedLists: SeedListHashes) {
  const { spec, collections, capabilities } = node;
  // A node runs every crawl that it gets.
  const crawls = capabilities.includes("crawl") ? (spec.crawl ?? []) : [];
  const notifications = notificationsOf(spec);
  return {
    collections: [...collections],
    ...siteEntries(node),
    crawls: crawls.map((crawl) => crawlOf(crawl, defaultCollection(node, "crawls", crawl.name), seedLists)),
    sources: (spec.ingest ?? []).flatMap(
      (source) => sourceOf(source, defaultCollection(node, "sources", source.name)) ?? [],
    ),
    notifications: notifications === undefined ? [] : [{ name: "default", ...notifications }],
    ...(spec.watches && { watches: [...spec.watches] }),
    roles: [...(spec.login?.roles ?? [])],
    ...(spec.relay && { relay: [relayOf(spec.relay)] }),
    ...(spec.appearance && { appearance: [...appearanceOf(spec.appearance)] }),
  };
}

function siteEntries({ spec, objects }: EffectiveNode) {
  const inline = (spec.collections ?? []).flatMap(({ name, sites = [] }) =>
    sites.map((site) => ({ collection: name, ...site })),
  );
  const { sites: ofObjects = [], siteCare = [] } = objects ?? {};
  const sites = [...inline, ...ofObjects.filter(({ path }) => path === undefined)];
  const sitePrefixes = ofObjects.filter(({ path }) => path !== undefined);
  return {
    ...(sites.length > 0 && { sites }),
    ...(sitePrefixes.length > 0 && { sitePrefixes }),
    ...(siteCare.length > 0 && { siteCare: [...siteCare] }),
  };
}

export function appearanceOf(appearance: Readonly<Record<string, unknown>> = {}) {
  const fields = APPEARANCE_FIELDS.map((field) => [field, appearance[archiveNodeField(field)]] as const);
  return appearanceEntries(Object.fromEntries(fields));
}

function relayOf({ mode, bandwidth }: NonNullable<EffectiveNode["spec"]["relay"]>): RelaySetting {
  return { enabled: mode === "Enabled", ...given("maxBytesPerSecond", bytesOf(bandwidth)) };
}

export function notificationsOf({ notifications }: EffectiveNode["spec"]) {
  const { webhook, email } = notifications ?? {};
  if (webhook === undefined && email === undefined) return undefined;
  return {
    ...(webhook && { webhookFile: notificationFile(webhook.secretRef.name) }),
    ...(webhook?.format && { webhookFormat: WEBHOOK_FORMATS[webhook.format] }),
    ...(email && {
      email: {
        serverFile: notificationFile(email.secretRef.name),
        from: email.from,
        to: [...email.to],
        ...(email.heloName && { heloName: email.heloName }),
      },
    }),
  } satisfies NodeConfig["notifications"];
}
