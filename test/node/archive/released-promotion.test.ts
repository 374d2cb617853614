/**
 * A failover during a rolling upgrade: the former and the promoted primary run different versions.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const file = (name: string) => sampleFile({ name, pages: 1 });
const [gone, trashed, back, erased, added] = [
  file("gone"),
  file("trashed"),
  file("back"),
  file("erased"),
  file("added"),
];

test.each(["former", "promoted"] as const)(
  "histories are merged if the %s primary runs the last release",
  { timeout: 10 * 60_000 },
  async (released) => {
    await using archive = await operatedArchive(2);
    const [former, promoted] = archive.members as [OperatedMember, OperatedMember];
    ({ former, promoted })[released].place.program = await releasedProgram(LAST_RELEASE);
    const [before, atReplica] = await Promise.all([former.start(), promoted.start()]);
    const trash = ({ sha256 }: typeof gone) =>
      before.send("DELETE", `/api/v1/collections/default/warcs/${sha256}?trash=true`);
    for (const { bytes } of [trashed, back, erased]) await before.upload(bytes);
    for (const one of [back, erased]) await trash(one);
    await before.upload(gone.bytes);
    await waitUntil("the replica", () => atReplica.state(gone.sha256), { deadlineMs: 120_000 });
    await promoted.place.kill();
    await before.withdraw(gone.sha256);
    await trash(trashed);
    await before.upload(back.bytes, "default", "?again=true");
    await before.send("DELETE", `/api/v1/trash/default/files/${erased.sha256}`);
    await before.upload(added.bytes);
    await former.place.kill();

    const api = await promoted.start();
    const primary = { term: 1, name: promoted.name, url: promoted.url };
    await archive.publish({ primary: { ...primary, state: "Starting" } });
    await promoted.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
    await archive.publish({ primary: { ...primary, state: "Active" } });
    await former.start();
    expect(new Set(await api.hashes())).toEqual(new Set([added.sha256, back.sha256]));
    expect(await promoted.place.ask("trash-list", {})).toMatchObject([{ hash: trashed.sha256 }]);
  },
);

test("a replica of the last release confirms a takedown", { timeout: 10 * 60_000 }, async () => {
  await using archive = await operatedArchive(2);
  const [primary, replica] = archive.members as [OperatedMember, OperatedMember];
  replica.place.program = await releasedProgram(LAST_RELEASE);
  const [atPrimary, atReplica] = await Promise.all([primary.start(), replica.start()]);
  for (const { bytes } of [gone, erased]) await atPrimary.upload(bytes);
  await waitUntil("the replica", () => atReplica.state(erased.sha256), { deadlineMs: 120_000 });
  const { status, headers } = await atReplica.withdraw(gone.sha256);
  expect([status, headers["archive-lacking-replicas"]]).toEqual([204, undefined]);
  expect(await atReplica.cdx(gone.urls[0] ?? "")).toEqual([]);
  await replica.place.kill();
  expect((await atPrimary.withdraw(erased.sha256)).headers["archive-lacking-replicas"]).toBe(replica.name);
});
