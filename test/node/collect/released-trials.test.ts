/**
 * Trials stay hidden and continue after an upgrade, and after a rollback to the last release.
 *
 * @module-tag system
 * @module-tag gate
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE, releasesSince } from "../../../tools/cluster/releases.mjs";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const collection = "default";
const LINKS = Array.from("abcdefgh", (page) => `<a href="/${page}">${page}</a>`).join("");
const small = (path: string) => (path === "/" ? "<title>Choir</title><p>We sing on Mondays.</p>" : undefined);
const large = (path: string) => (path.includes(".") ? undefined : `<title>Parish</title><p>${path}</p>${LINKS}`);

const THIS_VERSION = "this version";
const programOf = async (version: string) => (version === THIS_VERSION ? undefined : releasedProgram(version));

test.each([...releasesSince("52d0ad522").map((commit) => [commit, THIS_VERSION]), [THIS_VERSION, LAST_RELEASE]])(
  "waiting and running trials of %s continue in %s",
  { timeout: 360_000 },
  async (writer, reader) => {
    await using ended = await startWebsite(small, "127.0.9.1");
    await using listed = await startWebsite(large, "127.0.9.2");
    await using crawled = await startWebsite(large, "127.0.9.3");
    await using members = await archiveMembers(2);
    const [place, replica] = members.places as [SyncNode, SyncNode];
    const sites = [ended, listed, crawled];
    const trials = async () => (await place.ask("trial-list", { collection })).trials;
    const add = (url: string) =>
      place.command(
        ...`site save ${url} --frequency daily --private-networks true --trial --title Unreleased`.split(" "),
      );
    const within = { deadlineMs: 90_000 };

    place.program = await programOf(writer);
    replica.program = await programOf(reader);
    await Promise.all([place.start({ web: true }), replica.start({ web: true })]);
    await add(ended.url);
    const id = await waitUntil(
      "a trial",
      async () => (await trials()).find(({ stage }) => stage === "ready")?.id,
      within,
    );
    const expectHidden = async ({ node }: SyncNode) => {
      const paths = [collection, "web", "memento", id].flatMap((view) =>
        sites.map(({ url }) => `/${view}/cdx?url=${url}/`),
      );
      for (const path of [...paths, "/", `/${collection}/`, `/api/v1/collections/${collection}/sites`])
        expect((await getFrom(node, path)).body, path).not.toMatch(/127\.0\.9|9,0,127|Unreleased/);
    };
    {
      await using atPrimary = new NodeArchive(place.node);
      await using atReplica = new NodeArchive(replica.node);
      const later = sampleFile({ name: "later", pages: 1 });
      await atPrimary.upload(later.bytes);
      await waitUntil("a later file at the replica", () => atReplica.state(later.sha256), within);
    }
    await expectHidden(replica);
    await replica.end();

    await add(listed.url);
    await place.ask("crawl-start", { seed: crawled.url, scope: "Host", schedule: "0 3 * * *", trial: true });
    await waitUntil("some pages", async () => (await trials()).filter(({ pages }) => pages > 1).length === 2, within);
    await place.end();

    place.program = replica.program;
    await place.start({ web: true });
    await waitUntil("all trials", async () => (await trials()).every(({ stage }) => stage === "ready"), within);
    await expectHidden(place);
    expect((await trials()).map(({ pages }) => pages).sort((one, other) => one - other)).toEqual([1, 9, 9]);
    const names = (await trials()).map(({ name }) => name);
    expect(await place.ask("trial-keep", { collection, names })).toMatchObject({ refused: [] });
    for (const url of [`${ended.url}/`, `${listed.url}/a`, `${listed.url}/h`, `${crawled.url}/a`, `${crawled.url}/h`])
      expect((await getFrom(place.node, `/${collection}/cdx?url=${url}`)).body).toContain(url);
  },
);
