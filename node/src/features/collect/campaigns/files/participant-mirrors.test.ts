import { expect, test } from "vitest";
import type { MirrorSetting } from "../../../../contract/settings/mirrors.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { ParticipantMirrors } from "./participant-mirrors.ts";

const OWNER = "0".repeat(64);

interface Existing {
  readonly collection?: string;
  /** Of the owner's collection. */
  readonly mirror?: string;
}

function joined(entryOwner: string, { collection, mirror }: Existing) {
  const campaign = {
    ...{ role: "participant", name: "vote", entryOwner, approved: 1, ref: { owner: OWNER } },
    participation: { peer: OWNER, collection: "allowed" },
    definition: { terms: { collection: "elections" }, terms_since: 1 },
  } as unknown as HeldCampaign;
  const declared: string[] = [];
  const settings = {
    entries: () => (mirror ? [{ owner: "user", value: { name: mirror, peer: OWNER, collection: "elections" } }] : []),
    get: (_kind: string, name: string) => (name === collection ? { value: { name } } : undefined),
    declare: (_owner: string, { mirrors }: { mirrors: MirrorSetting[] }) =>
      declared.push(...mirrors.map(({ name }) => name)),
  };
  const local = new ParticipantMirrors({
    services: { settings, collectionList: { isReserved: () => false }, mirrorStates: { all: new Map() } },
    definitions: { all: () => [campaign] },
    presentId: (id: string) => id,
  } as unknown as ConstructorParameters<typeof ParticipantMirrors>[0]);
  local.derive();
  return { declared, collection: local.collectionOf(campaign), problem: () => local.destinationOf(campaign).problem };
}

test.each<[Existing, string]>([
  [{ mirror: "private" }, "private"],
  [{ collection: "allowed" }, "allowed-2"],
])("with %j, only an administrator's participation writes to %s", (existing, name) => {
  expect(joined("user", existing).collection).toBe(name);
  const ofCrawl = joined("operator", existing);
  expect(ofCrawl).toMatchObject({ collection: undefined, declared: [] });
  expect(ofCrawl.problem()).toContain(`name "${name}" in the Crawl`);
});

test("a Crawl creates the mirror that it names, or uses it", () => {
  expect(joined("operator", {})).toMatchObject({ collection: "allowed", declared: ["allowed"] });
  expect(joined("operator", { mirror: "allowed" })).toMatchObject({ collection: "allowed", declared: [] });
});
