/**
 * A holder that runs a release without adoption in groups.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { adopt, mirrorsAt, place, untilCopies, withdraw } from "../../testkit/federation/adoption-steps.ts";
import { formGroup } from "../../testkit/federation/group-archives.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

test("a released holder follows an adopter once its mirror is replaced by hand", async () => {
  await using stack = new AsyncDisposableStack();
  const released = killable("museum", await releasedProgram("39c6209b"));
  const { town, city, museum } = await MirrorArchive.startApart(stack, ["town", "city", released]);
  const news = sampleFile({ name: "news", pages: 2 });
  await formGroup([city, town, museum]);
  const local = await place(town, "news", "Public", news);
  await town.stop();
  await adopt(city, town.id);
  const second = await museum.until(
    "a second mirror",
    async () => (await mirrorsAt(museum)).find((one) => one.endsWith(city.id))?.split(" ")[0],
  );
  await museum.untilShown(second, news.urls[0]);
  expect(await mirrorsAt(museum)).toContain(`${local} ${town.id}`);

  await museum.place.command("mirror", "remove", second, "--delete-files");
  await museum.place.command("mirror", "remove", local);
  await museum.place.command("mirror", "add", local, "--peer", city.id, "--collection", local, "--take-over");
  await museum.untilMirror(local, { peer: city.id, state: "Following", files: 1 });
  await withdraw(city, local, news.urls[1]);
  await museum.untilShown(local, news.urls[1], false);
  await museum.untilShown(local, news.urls[0]);
  await untilCopies(city, local, 2);
}, 300_000);
