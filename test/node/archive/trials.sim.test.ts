/** Who reads a trial, and what its parent's rules, its decisions and the trash do to it. */
import { expect, test, vi } from "vitest";
import { FileHistory } from "../../../node/src/archive/history/file-history.ts";
import { TrialList } from "../../../node/src/archive/trials/trial-list.ts";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { Volume } from "../losses/volume.ts";
import { erase, untilErasure } from "./erasure-steps.ts";
import { addFile, NEVER, openTrial, PARENT, trialFile, whileStopped } from "./trial-steps.ts";

const [first, second] = [trialFile("first"), trialFile("second")];
const [page = "", otherPage = ""] = first.urls;
const collection = PARENT;
const OPEN = { name: PARENT, access: "Public", embargoSeconds: 0, exclude: [] } as const;

async function archiveWithTrial(stack: AsyncDisposableStack) {
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.place.ask("collection-add", { name: PARENT, access: "Public" });
  return { owner, id: await whileStopped(owner, (services) => openTrial(services, first, second)) };
}

const keep = (owner: MirrorArchive, id: string) => whileStopped(owner, ({ trials }) => trials.keep(id, "Ann", NEVER));
const discard = (owner: MirrorArchive, id: string) => whileStopped(owner, ({ trials }) => trials.discard(id, "Ann"));
const trashOf = ({ place }: MirrorArchive) => place.ask("trash-list", {});
const codeOf = (refused: Promise<unknown>) => refused.catch((error: { readonly code: string }) => error.code);

test("only the contributors and administrators of the parent replay a trial, and only by its name", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  await owner.place.ask("collection-save", { ...OPEN, access: "Private", networks: ["127.0.0.0/8"] });
  const roles = [
    ["contributor", PARENT, true],
    ["administrator", PARENT, true],
    ["contributor", undefined, true],
    ["reader", PARENT, false],
    ["reader", undefined, false],
    ["administrator", "default", false],
  ] as const;
  const paths = [`/${id}/2030id_/${page}`, `/${id}/cdx?url=${page}`, `/${id}/timemap/link/${page}`];
  for (const [role, where, mayRead] of roles) {
    const grant = { name: `${role} of ${where}`, role, days: 1, ...(where && { collection: where }) };
    const api = owner.api.withToken(await owner.place.ask("token-create", grant));
    for (const path of paths)
      expect([grant.name, path, (await api.get(path)).status < 400]).toEqual([grant.name, path, mayRead]);
  }
  expect((await getFrom(owner.node, `/${PARENT}/cdx?url=${page}`)).status).toBe(200);
  for (const path of paths) expect((await getFrom(owner.node, path)).status, "in the reading room").toBe(401);

  for (const view of [PARENT, "memento", "web"]) expect(await owner.shows(view, page)).toBe(false);
  const elsewhere = [
    "/api/v1/collections",
    `/api/v1/collections/${id}/warcs`,
    `/api/v1/collections/${id}/warcs/${first.sha256}/content`,
    `/api/v1/search?q=${first.word}`,
    `/api/v1/search?q=${first.word}&collection=${id}`,
    "/wasapi/v1/webdata",
  ];
  for (const path of elsewhere) {
    const { text } = await owner.api.get(path);
    expect([path, text.includes(first.sha256) || text.includes("first.example")]).toEqual([path, false]);
  }
  expect(await owner.collections()).not.toContain(id);
  expect(JSON.stringify(await owner.place.ask("status", {}))).not.toContain(id);
  expect((await owner.api.upload(trialFile("third").bytes, id)).status).toBe(404);
  await expect(owner.place.ask("collection-add", { name: id, access: "Private" })).rejects.toThrow(/reserved/);
  await owner.place.ask("collection-add", { name: "trial--of-the-century", access: "Public" });
  await owner.upload("trial--of-the-century", second);
  expect((await getFrom(owner.node, `/memento/cdx?url=${second.urls[0]}`)).body).toContain(second.urls[0]);
});

test("the page of a trial loads its resources with a ticket, which ends with the trial", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  const [, timestamp] = (await owner.api.cdx(page, id))[0]?.split(" ") ?? [];
  const { text } = await (await owner.user()).get(`/${id}/${timestamp}/${page}`);
  expect(text).toContain("Trial: only the collection");
  const check = await (await owner.user()).get(`/check?collection=${id}&timestamp=${timestamp}&url=${page}`);
  expect(check.text).toContain("in a trial.");
  const path = `/${/~trial--[\w.-]+/.exec(text)?.[0]}/${timestamp}mp_/${page}`;
  expect((await getFrom(owner.node, path)).body).toContain(first.word);
  await discard(owner, id);
  expect((await getFrom(owner.node, path)).status).toBe(401);
});

test("the parent's exclusions and withdrawals apply to the trial, and after Keep", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  const shown = (name: string) => Promise.all([...first.urls, ...second.urls].map((url) => owner.shows(name, url)));
  await owner.place.ask("withdraw-page", { collection, address: page, reason: "court order" });
  await owner.place.ask("collection-save", { ...OPEN, exclude: [second.urls[0] ?? ""] });
  expect(await shown(id)).toEqual([false, true, false, true]);
  await keep(owner, id);
  expect([await shown(PARENT), await shown(id)]).toEqual([
    [false, true, false, true],
    [false, false, false, false],
  ]);
  await owner.until("the text", async () => (await owner.api.search(first.word, PARENT)).includes(otherPage));
  expect(await trashOf(owner)).toEqual([]);
  await owner.api.withdraw(first.sha256, PARENT);
  expect(await owner.stores(first)).toBe(false);
});

test("Keep does not bring back a file that the parent has withdrawn, and a takedown reaches trashed trials", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  await owner.upload(PARENT, first, second);
  await owner.place.ask("withdraw", { collection, hash: first.sha256, trash: true });
  await keep(owner, id);
  expect(await owner.shows(PARENT, page)).toBe(false);

  await discard(owner, await whileStopped(owner, (services) => openTrial(services, second)));
  await owner.api.withdraw(second.sha256, PARENT);
  expect(await owner.stores(second)).toBe(false);
});

test("an erasure rewrites the files of a waiting trial, and waits for those in the trash", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  const { files } = await untilErasure(
    owner,
    { ...(await erase(owner, page, { collection })), collection },
    "complete",
  );
  expect(files).toMatchObject([{ hash: first.sha256 }]);
  expect(files[0]).toHaveProperty("takenDownAt");
  expect([await owner.stores(first), await owner.shows(id, otherPage)]).toEqual([false, true]);

  const hidden = second.urls[0] ?? "";
  await discard(owner, id);
  const erasure = { ...(await erase(owner, hidden, { collection })), collection };
  const { obstacles } = await untilErasure(owner, erasure, "incomplete", "trash");
  expect(obstacles).toMatchObject([{ collection, hash: second.sha256 }]);
  await owner.place.ask("trash-erase-file", { collection, hash: second.sha256 });
  await untilErasure(owner, erasure, "complete");
  expect(await owner.stores(second)).toBe(false);
  const [left] = await trashOf(owner);
  await expect(owner.place.ask("trash-restore-file", { collection, hash: left?.hash ?? "" })).rejects.toThrow(/erased/);
});

test("a backup from before an erasure brings back no erased page, and Keep does not hide the lost copy", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  const volume = await Volume.of(owner.place.dataDir, stack.use(await tempDir("volume")).path);
  const folder = { folder: volume.backups };
  await owner.restart(() => owner.configure({ backup: { destination: folder, schedule: "0 0 1 7 *" } }));
  await owner.restart(() => volume.save("early"));
  await owner.place.command("backup");
  await untilErasure(owner, { ...(await erase(owner, page, { collection })), collection }, "complete");
  await world.pass("20s");
  await owner.restart(() => volume.keepOnlyKeys("early").then(() => owner.configure({ restoreFrom: folder })));
  await owner.untilShown(id, second.urls[0]);
  expect([await owner.stores(first), await owner.shows(id, page)]).toEqual([false, false]);
  expect(await whileStopped(owner, ({ trials }) => codeOf(trials.keep(id, "Ann", NEVER)))).toBe("INCOMPLETE");
});

test("Keep gives the parent no page that it erased while the erasure could not work", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await archiveWithTrial(stack);
  const late = trialFile("late");
  await erase(owner, late.urls[0], { collection });
  await whileStopped(owner, async (services) => {
    await services.trials.keep(await openTrial(services, late), "Ann", NEVER);
    expect((await services.history.state({ collection, hash: late.sha256 })).withdrawal).toBeUndefined();
    expect(await services.holdings.filesOf([late.sha256], NEVER)).toEqual([]);
  });
  expect(await owner.shows(PARENT, late.urls[1])).toBe(true);
});

test("trials use the parent's quota, and one that no longer fits can still be discarded", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  await whileStopped(owner, async (services) => {
    const { collectionList, trials } = services;
    const rules = { access: "Public", embargoSeconds: 0, exclude: [] } as const;
    const size = first.bytes.length + second.bytes.length;
    await collectionList.save(PARENT, { ...rules, exclude: [], quota: size + 10 }, "");
    for (const name of [PARENT, id])
      expect(await codeOf(addFile(services, name, trialFile("more")))).toBe("QUOTA_REACHED");
    await collectionList.save(PARENT, { ...rules, exclude: [], quota: size - 1 }, "");
    expect(await codeOf(trials.keep(id, "Ann", NEVER))).toBe("QUOTA_REACHED");
    await trials.discard(id, "Ann");
    await addFile(services, PARENT, trialFile("more"));
  });
});

test.each([0, 1, 2, 3, 4, 5])("Keep is complete or has not begun after a crash before its write %i", async (step) => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  await whileStopped(owner, async ({ trials }) => {
    let writes = 0;
    const crashing = <T extends object>(target: T, method: keyof T) => {
      const real = target[method] as (...args: unknown[]) => unknown;
      return vi.spyOn(target as Record<string, typeof real>, method as string).mockImplementation(function (
        this: T,
        ...args
      ) {
        writes += 1;
        return writes > step ? Promise.reject(new Error("crash")) : real.apply(this, args);
      });
    };
    using _states = crashing(TrialList.prototype, "save");
    using _additions = crashing(FileHistory.prototype, "unlessWithdrawn");
    using _removals = crashing(FileHistory.prototype, "withdraw");
    await expect(trials.keep(id, "Ann", NEVER)).rejects.toThrow("crash");
  });
  await world.pass("10s");
  expect([await owner.shows(PARENT, page), await owner.shows(PARENT, second.urls[0])]).toEqual([step > 0, step > 0]);
  await whileStopped(owner, async ({ trials }) => {
    expect([trials.get(id)?.state, (await trials.files(id)).length]).toEqual(step > 0 ? ["kept", 0] : ["waiting", 2]);
  });
  expect(await trashOf(owner)).toEqual([]);
});

test("a trial goes into the parent's trash after 60 days, returns from it unpublished, and is erased there", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  const passDays = async (days: number) => {
    for (let day = 0; day < days; day += 1) await world.skip("1d");
    await world.pass("10s");
  };
  await passDays(59);
  expect(await owner.shows(id, page)).toBe(true);
  await passDays(2);
  expect(await owner.shows(id, page)).toBe(false);
  expect(await trashOf(owner)).toMatchObject([0, 1].map(() => ({ collection, trial: id })));

  await owner.place.ask("trash-restore-file", { collection, hash: first.sha256 });
  await passDays(1);
  expect([await owner.shows(id, second.urls[0]), await owner.shows(PARENT, page)]).toEqual([true, false]);

  await discard(owner, id);
  await passDays(40);
  expect([await owner.stores(first), await trashOf(owner)]).toEqual([false, []]);
  expect(await whileStopped(owner, async ({ trials }) => trials.list())).toEqual([]);
});

test("a file that arrives after Keep goes into the trash, and can be restored and kept", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  const late = trialFile("late");
  await whileStopped(owner, (services) => services.trials.keep(id, "", NEVER).then(() => addFile(services, id, late)));
  await world.pass("10s");
  expect(await trashOf(owner)).toMatchObject([{ collection, hash: late.sha256 }]);
  expect(await owner.shows(PARENT, late.urls[0])).toBe(false);
  await owner.place.ask("trash-restore-file", { collection, hash: late.sha256 });
  expect([await owner.shows(id, late.urls[0]), await owner.shows(PARENT, late.urls[0])]).toEqual([true, false]);
  await keep(owner, id);
  expect([await owner.shows(PARENT, page), await owner.shows(PARENT, late.urls[0])]).toEqual([true, true]);
});

test("a trial is hidden while its parent is in the trash, and is erased with it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, id } = await archiveWithTrial(stack);
  await owner.place.ask("collection-remove", { name: PARENT, trash: true });
  expect(await owner.shows(id, page)).toBe(false);
  expect(await whileStopped(owner, ({ trials }) => codeOf(trials.keep(id, "Ann", NEVER)))).toBe("NO_COLLECTION");
  await owner.place.ask("trash-restore-collection", { collection });
  expect(await owner.shows(id, page)).toBe(true);

  await owner.place.ask("collection-remove", { name: PARENT, erase: true });
  await world.pass("20s");
  expect(filesWithWord([owner.place.dataDir], first.word)).toEqual([]);
});

test("a trial is discarded when its parent becomes a mirror, and cannot return into it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, other } = await MirrorArchive.startAll(stack, "owner", "other");
  for (const { place } of [owner, other]) await place.ask("collection-add", { name: PARENT, access: "Public" });
  const id = await whileStopped(owner, (services) => openTrial(services, first));
  await owner.addMirror(PARENT, other, { takeOver: true });
  await owner.untilMirror(PARENT, { state: "Following" });
  await world.pass("10s");
  expect(await trashOf(owner)).toMatchObject([{ collection, trial: id }]);
  expect((await (await owner.user()).get("/_trash")).text).toContain("From a discarded trial");
  await expect(owner.place.ask("trash-restore-file", { collection, hash: first.sha256 })).rejects.toThrow(/mirror/);
  expect([await owner.shows(id, page), await owner.shows(PARENT, page)]).toEqual([false, false]);
});
