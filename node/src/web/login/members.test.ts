/** Logins on the members of an archive: the primary, and a read replica that follows its journal. */
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { configOf, startedArchive } from "../../../../test/testkit/components/archive-in-process.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { ArchiveServices } from "../../archive/archive.ts";
import { grantsOf } from "../../archive/caller.ts";
import { entryKey } from "../../contract/settings/accept-entries.ts";
import { NodeState } from "../../platform/lifecycle/node-state.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { openArchive } from "../../start/archive/open-archive.ts";
import { decideRoles } from "./group-roles.ts";
import { Logins } from "./logins.ts";

const signal = new AbortController().signal;

const loginsOf = ({ edits, settings }: ArchiveServices, issuer = "https://login.example") =>
  new Logins({
    issuer,
    edits,
    roleRules: () => settings.list("roles"),
    secret: () => Buffer.from("of all members"),
    isAccessToken: () => false,
    now: () => Date.now(),
  });

const connectionWith = (setCookie = "") => ({
  protocol: "https",
  headers: { host: "archive.example.org", cookie: setCookie.split(";", 1)[0] ?? "" },
});

test("a login at a read replica is valid at the primary, and ends at both when it is ended or loses its role", async () => {
  await using folder = await tempDir("members");
  const primary = await startedArchive(configOf(`${folder.path}/primary`, []));
  const replica = openArchive({
    config: configOf(`${folder.path}/replica`, []),
    entries: { collections: [] },
    logger: createLogger("error", "test"),
    registry: new Registry(),
    state: new NodeState(),
    isReplica: true,
  });
  await replica.start(signal);
  await using _stopped = {
    [Symbol.asyncDispose]: async () => {
      await replica.stop(signal);
      await primary.stop(signal);
    },
  };
  const follow = async () => {
    const place = await replica.services.journal.place(signal);
    const page = await primary.services.journal.page(place, signal);
    const lines = page?.lines ?? new Uint8Array();
    await replica.services.journal.take({ start: place.bytes, lines }, async () => undefined, signal);
  };
  const atPrimary = loginsOf(primary.services);
  const atReplica = loginsOf(replica.services);

  const token = await atPrimary.tokens.create({ name: "ci", grants: grantsOf("reader", "web"), author: "", days: 1 });
  expect(atReplica.holderOf(token)).toBeUndefined();
  await follow();
  expect(atReplica.holderOf(token)).toMatchObject({ grants: { collections: { web: "reader" } } });

  const begun = connectionWith(atReplica.begin(connectionWith(), { name: "Ada" }));
  expect(atPrimary.sessionOf(begun)).toMatchObject({ name: "Ada" });
  await atPrimary.end(begun);
  expect(atPrimary.sessionOf(begun)).toBeUndefined();
  await follow();
  expect(atReplica.sessionOf(begun)).toBeUndefined();

  const { settings } = primary.services;
  const high = { group: "staff", role: "administrator" } as const;
  const low = { group: "staff", role: "reader", collection: "web" } as const;
  for (const rule of [high, low, { ...high, group: "others" }]) await settings.save("roles", rule, "");
  await follow();
  const { grants, groupIds } = decideRoles({ groups: ["/staff"] }, { roles: replica.services.settings.list("roles") });
  const account = { name: "Bob", grants, hasAccount: true };
  const bob = connectionWith(atReplica.begin(connectionWith(), { ...account, groupIds }));
  expect(atReplica.sessionOf(bob)?.grants?.archive).toBe("administrator");
  // As begun by an earlier release.
  expect(atReplica.sessionOf(connectionWith(atReplica.begin(connectionWith(), account)))).toBeUndefined();
  const login = atReplica.loginOf(bob, "private");
  const code = login && atReplica.sites.newCode("site", { login });
  const atSite = connectionWith(atReplica.sites.exchange(connectionWith(), "site", code ?? ""));
  expect(atReplica.sites.readerOf(atSite, "site")).toBeDefined();
  const ofBob = { name: "ci", author: "Bob", days: 1, groupIds: atPrimary.sessionOf(bob)?.groupIds };
  const managing = await atPrimary.tokens.create({ ...ofBob, grants: grantsOf("administrator", undefined) });
  const reading = await atPrimary.tokens.create({ ...ofBob, grants: grantsOf("reader", "web") });
  const issuer = atPrimary.tokens.find(managing)?.id;
  const issued = await atPrimary.tokens.create({
    ...ofBob,
    groupIds: undefined,
    issuer,
    grants: { archive: "reader" },
  });
  const validAt = (logins: Logins) => [managing, issued, reading].map((one) => logins.holderOf(one) !== undefined);
  expect(validAt(atPrimary)).toEqual([true, true, true]);
  const withOtherProvider = loginsOf(primary.services, "https://other.example");
  expect([withOtherProvider.sessionOf(bob), ...validAt(withOtherProvider)]).toEqual([undefined, false, false, false]);
  await settings.remove("roles", entryKey("roles", high), "");
  await follow();
  expect(validAt(atReplica)).toEqual([false, false, true]);
  expect(atReplica.sessionOf(bob)?.grants).toEqual({ collections: { web: "reader" } });
  expect(atReplica.sites.readerOf(atSite, "site")).toBeUndefined();
  await settings.remove("roles", entryKey("roles", low), "");
  settings.declare("file", { roles: [{ group: "staff", role: "administrator", colection: "web" }] });
  await follow();
  expect([atPrimary.sessionOf(bob), atReplica.sessionOf(bob)]).toEqual([undefined, undefined]);
});
