/** Five archives on this machine that keep each other's collections in a group. */
import { randomBytes } from "node:crypto";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const MEMBERS = {
  library: { name: "Town library", collections: ["news", "elections"] },
  museum: { name: "City museum", collections: ["exhibitions"] },
  state: { name: "State archive", collections: ["authorities"] },
  university: { name: "University library", collections: ["research"] },
  society: { name: "Historical society", collections: ["blogs"] },
};
type Member = keyof typeof MEMBERS;

/** @returns the coordinator, once all copies are verified */
export async function startDemoGroup(cleanUp: AsyncDisposableStack): Promise<MirrorArchive> {
  const members = Object.keys(MEMBERS) as Member[];
  const archives = await MirrorArchive.startApart(cleanUp, members);
  for (const member of members) {
    const { name, collections } = MEMBERS[member];
    await archives[member].configure({ appearance: { name } });
    for (const collection of collections) {
      await archives[member].place.ask("collection-add", { name: collection, access: "Public" });
      const padding = randomBytes(150_000 * collection.length);
      await archives[member].upload(collection, sampleFile({ name: collection, pages: 1, padding }));
    }
  }
  const { library, ...others } = archives;
  await formGroup([library, ...Object.values(others)], { space: 10_000_000 });
  const placed = members.flatMap((member) => MEMBERS[member].collections.map((name) => ({ member, name })));
  // One at a time, so that each owner knows how much space is left.
  for (const [at, { member, name }] of placed.entries()) {
    await archives[member].place.ask("collection-set", { name, fields: { group: GROUP, minCopies: "3" } });
    await library.until(`the copies of ${name} to be verified`, async () => {
      const { collections } = await library.place.ask("group-show", { name: GROUP });
      return collections.length > at && collections.every(({ isAtRisk }) => !isAtRisk);
    });
  }
  return library;
}
