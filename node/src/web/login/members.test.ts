/** Logins on the members of an archive: the primary, and a read replica that follows its journal. */
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { configOf, startedArchive } from "../../../../test/testkit/archive-in-process.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { grantsOf } from "../../archive/caller.ts";
import type { EditService } from "../../archive/edits/edits.ts";
import { NodeState } from "../../platform/lifecycle/node-state.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { openArchive } from "../../start/archive/open-archive.ts";
import { Logins } from "./logins.ts";

const signal = AbortSignal.timeout(60_000);

const loginsOf = (edits: EditService) =>
  new Logins({ edits, secret: () => Buffer.from("of all members"), isAccessToken: () => false, now: () => Date.now() });

const connectionWith = (setCookie = "") => ({
  protocol: "https",
  headers: { host: "archive.example.org", cookie: setCookie.split(";", 1)[0] ?? "" },
});

test("a login at a read replica is valid at the primary, and ends at both when it is ended at one", async () => {
  await using folder = await tempDir("members");
  const primary = await startedArchive(configOf(`${folder.path}/primary`, []));
  const replica = openArchive({
    config: configOf(`${folder.path}/replica`, []),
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
  const atPrimary = loginsOf(primary.services.edits);
  const atReplica = loginsOf(replica.services.edits);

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
});
