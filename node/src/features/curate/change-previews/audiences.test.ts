import { expect, test } from "vitest";
import { AccessPolicy } from "../../../archive/access.ts";
import type { Caller } from "../../../archive/caller.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { Shown } from "../../../model/collections/effects.ts";
import { readersAfter } from "./audiences.ts";

const peer = (isTrusted: boolean) => ({ kind: "peer", nodeId: "a".repeat(64), isTrusted }) as Caller;
const CALLERS: readonly (readonly [Caller, ...Shown["audience"][]])[] = [
  [{ kind: "anonymous" }],
  [{ kind: "anonymous", address: "192.0.2.1" }, "networks"],
  [{ kind: "anonymous", address: "198.51.100.1" }, "networks"],
  [{ kind: "token" }, "users"],
  [peer(true), "peers", "trusted-peers"],
  [peer(false), "peers"],
];
const mirror = { owner: "b".repeat(64), collection: "web", custodians: [] };

test.for([
  ["collection", [{}, { networks: ["192.0.2.0/24"] }, { networks: ["198.51.100.0/24"] }]],
  ["mirror", [{ mirror }, { mirror: { ...mirror, show: "Hidden" } }]],
] as const)("for every change of a %s, the new readers are those that the access policy admits", ([, variants]) => {
  const all = ["Public", "Federation", "Private"].flatMap((access) =>
    variants.map(
      (variant) => ({ name: "web", access, embargoSeconds: 0, exclude: [], ...variant }) as CollectionConfig,
    ),
  );
  const reads = (caller: Caller, entry?: CollectionConfig) =>
    new AccessPolicy(entry ? [entry] : []).isReadable(caller, "web");
  for (const [before, after] of [undefined, ...all].flatMap((one) => all.map((other) => [one, other] as const))) {
    const named = readersAfter(before, after).flatMap(({ audience, isNew }) => (isNew ? audience : []));
    const gaining = CALLERS.filter(([caller]) => reads(caller, after) && !reads(caller, before)).map(
      ([, ...audiences]) => ["everyone", ...audiences],
    );
    const unnamed = gaining.filter((audiences) => !named.some((one) => audiences.includes(one)));
    const wrong = named.filter((one) => !gaining.flat().includes(one));
    expect([unnamed, wrong], JSON.stringify([before, after])).toEqual([[], []]);
  }
});
