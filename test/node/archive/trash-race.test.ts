/**
 * Requests for one entry of the trash that race on real threads.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("of a restore and an erasure at the same moment, exactly one succeeds", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library } = await MirrorArchive.startAll(cleanUp, "library");
  const { place, api } = library;
  for (const at of [0, 1, 2, 3]) {
    const name = `papers${at}`;
    const file = sampleFile({ name, pages: 2 });
    await place.ask("collection-add", { name, access: "Public" });
    await library.upload(name, file);
    const path = at < 2 ? `/api/v1/trash/${name}` : `/api/v1/trash/${name}/files/${file.sha256}`;
    if (at < 2) await place.ask("collection-remove", { name, trash: true });
    else
      expect((await api.send("DELETE", `/api/v1/collections/${name}/warcs/${file.sha256}?trash=true`)).status).toBe(
        204,
      );
    const restoring = () => api.send("POST", `${path}/restore`);
    const early = at % 2 === 0 ? restoring() : undefined;
    const [erased, restored] = await Promise.all([api.send("DELETE", path), early ?? restoring()]);
    expect([erased.status, restored.status].toSorted((a, b) => a - b)).toEqual([204, 404]);
    expect(await library.shows(name, file.urls[0])).toBe(restored.status === 204);
  }
});
