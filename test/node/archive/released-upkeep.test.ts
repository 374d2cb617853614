/**
 * This version continues the background work of a release: the fixity pass, the search for hollow revisits, and the lineage of
 * a collection's records.
 *
 * @module-tag system
 * @module-tag gate
 */
import { expect, test, vi } from "vitest";
import type { Edit } from "../../../node/src/archive/catalog/journal.ts";
import type { Lineage } from "../../../node/src/protocol/record-lineage.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { releasesSince } from "../../../tools/cluster/releases.mjs";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { journalIn } from "../../testkit/volumes/damaged-journal.ts";

const SHORT_RESTS = new URL("../../testkit/clocks/short-rests.mjs", import.meta.url).href;
const PATIENTLY = { timeout: 240_000, interval: 1_000 };
const collection = "town";
const FILE = sampleFile({ name: "town", pages: 3 });
const HOLLOW = warcRecord({
  type: "revisit",
  uri: "https://choir.example/",
  contentType: "application/http; msgtype=response",
  block: httpResponse({ status: 304 }),
});

async function findingsOf({ place }: MirrorArchive) {
  const { lastFixityAt, problems } = await place.ask("status", {});
  return { lastFixityAt, hollow: problems.find(({ code }) => code === "revisits-hollow")?.message };
}

async function lineageOf({ place }: MirrorArchive): Promise<Lineage> {
  const lines = (await journalIn(place)).toString().trimEnd().split("\n");
  const edits = lines.map((line) => JSON.parse(line) as Partial<Edit>);
  return edits.findLast(({ kind, key }) => kind === "collection-lineage" && key === collection)?.value as Lineage;
}

test.each(releasesSince("52d0ad522"))(
  "the fixity pass, the hollow revisits and the lineage of %s are kept",
  { timeout: 600_000 },
  async (commit) => {
    await using cleanUp = new AsyncDisposableStack();
    const program = await releasedProgram(commit);
    vi.stubEnv("NODE_OPTIONS", `--import=${SHORT_RESTS}`);
    const { owner, holder } = await MirrorArchive.startAll(
      cleanUp,
      killable("owner", program),
      killable("holder", program),
    ).finally(() => vi.unstubAllEnvs());
    const [shown, first, second] = FILE.urls as readonly [string, string, string];
    const exclude = async (...urls: readonly string[]) => {
      await owner.saveCollection(collection, { exclude: urls.join("\n") });
      await holder.untilShown(collection, urls.at(-1), false);
    };
    await owner.api.upload(HOLLOW);
    await owner.place.ask("collection-add", { name: collection, access: "Public" });
    await owner.upload(collection, FILE);
    await holder.addMirror(collection, owner);
    await holder.untilShown(collection, first);
    await exclude(first);
    const text = expect.any(String) as string;
    await expect.poll(() => findingsOf(owner), PATIENTLY).toEqual({ lastFixityAt: text, hollow: text });
    const [findings, lineage] = [await findingsOf(owner), await lineageOf(owner)];
    expect(lineage).toHaveLength(1);

    for (const { place } of [owner, holder]) place.program = undefined;
    await holder.restart();
    await owner.restart();
    // This version would need a minute to search again, and ten to begin a pass.
    expect(await findingsOf(owner)).toEqual(findings);
    await exclude(first, second);
    expect(await lineageOf(owner)).toEqual([...lineage, expect.anything()]);
    expect([await holder.shows(collection, shown), await holder.shows(collection, first)]).toEqual([true, false]);
  },
);
