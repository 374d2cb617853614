/**
 * An archive that had files, and starts on an empty volume, says so until it is restored or a person accepts that.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

const [own, other] = [sampleFile({ name: "own", pages: 1 }), sampleFile({ name: "other", pages: 1 })];

const isLost = async (member: OperatedMember) =>
  (await member.until("to serve", ({ phase }) => phase === "Serving")).isVolumeLost === true;

async function loseVolume({ place }: OperatedMember): Promise<void> {
  await place.end();
  await rm(place.dataDir, { recursive: true });
}

async function withPartner(stack: AsyncDisposableStack) {
  const { partner } = await MirrorArchive.startAll(stack, "partner");
  const archive = stack.use(await operatedArchive(1, { primary: undefined } as never));
  const [zero] = archive.members as [OperatedMember];
  await (await zero.start()).upload(own.bytes);
  await partner.place.addPeer(zero.place);
  await archive.trust([partner.id]);
  const peers = [{ nodeID: partner.id, endpoints: [partner.node.url], pins: [] }];
  return { archive, zero, partner, peers };
}

test("its policies copy nothing until a person dismisses that, which lasts", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, zero, partner, peers } = await withPartner(stack);
  await partner.upload("default", other);
  await loseVolume(zero);
  await archive.publish({
    hadFiles: true,
    peers,
    policies: [{ name: "all", peers: [partner.id], intervalSeconds: 60 }],
  });
  await zero.start();
  await zero.place.end();
  const api = await zero.start();
  await world.pass("5m");
  expect([await isLost(zero), await api.hashes()]).toEqual([true, []]);
  expect((await zero.place.ask("decision-list", {})).decisions).toMatchObject([{ kind: "volume-lost" }]);
  await zero.place.ask("warning-dismiss", { code: "volume-lost" });
  await world.pass("1m");
  expect([await isLost(zero), await api.hashes()]).toEqual([false, [other.sha256]]);
});

test("a dismissal lasts while the archive stays empty", async () => {
  await using stack = new AsyncDisposableStack();
  const archive = stack.use(await operatedArchive(1));
  const [zero] = archive.members as [OperatedMember];
  await archive.publish({ hadFiles: true });
  await zero.start();
  expect(await zero.place.ask("warning-dismiss", { code: "volume-lost" })).toEqual({ isDismissed: true });
  await zero.place.end();
  await zero.start();
  expect(await isLost(zero)).toBe(false);
});

test.each([false, true])(
  "a mirror brings its collection back, which is enough unless there is another: %s",
  async (hasOther) => {
    await using stack = new AsyncDisposableStack();
    const { archive, zero, partner, peers } = await withPartner(stack);
    await archive.publish({ hadFiles: true, peers });
    const consent = { deletions: true, fewerCopies: true };
    await partner.place.ask("mirror-add", {
      name: "copy",
      peer: zero.place.node.nodeId,
      collection: "default",
      consent,
    });
    await partner.untilShown("copy", own.urls[0]);
    await partner.stop();
    await loseVolume(zero);
    const api = await zero.start();
    expect(await isLost(zero)).toBe(true);
    if (hasOther) await zero.place.ask("collection-add", { name: "other", access: "Private" });
    await partner.start();
    await world.pass("5m");
    expect([await isLost(zero), await api.hashes(), await partner.stores(own)]).toEqual([hasOther, [own.sha256], true]);
    await zero.place.ask("collection-restore", { address: partner.node.url });
    expect(await isLost(zero)).toBe(false);
  },
);

test.each(["at the start", "on request"])("a restore %s ends it", async (when) => {
  await using stack = new AsyncDisposableStack();
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const restoreFrom = when === "at the start" ? { restoreFrom: destination, restoreIfPresent: true } : {};
  const archive = stack.use(
    await operatedArchive(1, { backup: { destination, schedule: "0 0 1 7 *" }, ...restoreFrom } as never),
  );
  const [zero] = archive.members as [OperatedMember];
  await (await zero.start()).upload(own.bytes);
  await zero.place.command("backup");
  await archive.publish({ hadFiles: true });
  await loseVolume(zero);
  const api = await zero.start();
  expect(await isLost(zero)).toBe(when === "on request");
  if (when === "on request") await archive.publish({ hadFiles: true, requests: { restore: { request: "1" } } });
  await world.pass("1m");
  expect([await isLost(zero), await api.hashes()]).toEqual([false, [own.sha256]]);
});

test("superseding its backup ends it, and a name that is left from an earlier loss does not", async () => {
  await using stack = new AsyncDisposableStack();
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const archive = stack.use(await operatedArchive(1, { backup: { destination, schedule: "0 0 1 7 *" } } as never));
  const [zero] = archive.members as [OperatedMember];
  await (await zero.start()).upload(own.bytes);
  await zero.place.command("backup");
  const earlier = "2020-01-01T00:00:00Z";
  await archive.publish({ hadFiles: true, requests: { supersede: [earlier] } });
  await loseVolume(zero);
  await zero.start();
  await world.pass("1m");
  await archive.publish({ hadFiles: true, requests: { backup: "1", supersede: [earlier] } });
  const { backup } = await zero.until("a backup", (status) => status.backup?.requested?.state === "Succeeded");
  expect(await isLost(zero)).toBe(true);
  const lost = backup?.uncontinued?.map((one) => one.backup) ?? [];
  await archive.publish({ hadFiles: true, requests: { supersede: [earlier, ...lost] } });
  await world.pass("1m");
  expect(await isLost(zero)).toBe(false);
});

test.each(["runs", "returns later"])("a replica that %s refills it without a person", async (replica) => {
  await using stack = new AsyncDisposableStack();
  const archive = stack.use(await operatedArchive(2));
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [first] = await Promise.all([zero.start(), one.start()]);
  await first.upload(own.bytes);
  await world.pass("10s");
  await archive.publish({ hadFiles: true });
  if (replica === "returns later") await one.place.end();
  await loseVolume(zero);
  await zero.start();
  expect(await isLost(zero)).toBe(replica === "returns later");
  if (replica === "returns later") await one.start();
  await world.pass("2m");
  await zero.place.end();
  const api = await zero.start();
  expect([await isLost(zero), await api.hashes()]).toEqual([false, [own.sha256]]);
});
