/**
 * Every form against the operations that it calls. An operation refuses callers without its role (`roles.sim.test.ts`), so
 * a form agrees with it unless it bypasses it, asks for a higher role, or leaves out its preview.
 *
 * @module-tag system
 */

import { afterAll, beforeAll, expect, test } from "vitest";
import { ROLES, type Role } from "../../../node/src/archive/caller.ts";
import { REVIEW } from "../../../node/src/features/curate/change-previews/pages.ts";
import { GROUP_ACTIONS } from "../../../node/src/features/federate/groups/action-forms.ts";
import { operationNamed } from "../../../node/src/features/operations.ts";
import { Administrator } from "../../testkit/federation/group-administrator.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { type Route, routesAddedBy, UNKNOWN } from "./route-calls.ts";

const WITHOUT_OPERATION = {
  "/_decisions": "calls that of the choice",
  "/_decisions/review": "the same",
  "/campaigns/draft": "only fills in another form",
  "/copies-fetch": "calls copies-fetch through the function of its API route",
  "/identity": "no operation may return the key",
  "/invitations/preview": "only shows the pasted invitation",
  "/login": "concerns only the browser's session",
  "/logout": "the same",
};
const STRICTER = {
  "/_group/place collection-set": "is on the page of a group; the collection's own form has these fields too",
  "/collection/public-name collection-set": "the operation requires the same role for this field",
};
const WITHOUT_PREVIEW = {
  "/withdraw-page/erase withdraw-page": "is the first step of the erasure, whose preview it shows",
  "/campaign campaign-change": "its actions have none",
  "/campaigns/settings campaign-remove-seeds": "a second page cannot send the uploaded list again",
  "/collection/public-name collection-set": "former names keep working",
};

const cleanUp = new AsyncDisposableStack();
let town: MirrorArchive;
let routes: readonly Route[];
let forms: readonly Route[];
beforeAll(async () => {
  routes = await routesAddedBy(async () => {
    ({ town } = await MirrorArchive.startAll(cleanUp, "town"));
    // The first request adds the routes.
    await town.user();
  });
  forms = routes.filter(
    ({ method, url, config }) => method === "POST" && !url.startsWith("/api/") && config.role !== "operator",
  );
});
afterAll(() => cleanUp.disposeAsync());

const hasPreview = (name: string) => operationNamed(name)?.preview !== undefined;
const expectOnly = (found: readonly string[], exceptions: object) =>
  expect([...new Set(found)].sort()).toEqual(Object.keys(exceptions).sort());

/** The lists that a form shows afterwards do not count. */
function tasksOf({ runs, previews }: Route): readonly string[] {
  return [...runs, ...previews].filter((name) => !name.endsWith("-list"));
}

test("every form calls an operation, which its source names", () => {
  expect(forms.length).toBeGreaterThan(100);
  const unexplained = forms.filter((form) => tasksOf(form).length === 0 || tasksOf(form).includes(UNKNOWN));
  expectOnly(
    unexplained.map(({ url }) => url),
    WITHOUT_OPERATION,
  );
});

test("every form admits all whom its operations admit", () => {
  const isStricter = ({ config }: Route, name: string) => {
    const operation = operationNamed(name);
    if (operation === undefined || config.role === "anyone") return false;
    const isNarrower = config.in === undefined && operation.in !== undefined;
    return isNarrower || ROLES.indexOf(config.role as Role) > ROLES.indexOf(operation.role);
  };
  const stricter = forms.flatMap((form) =>
    tasksOf(form).flatMap((name) => (isStricter(form, name) ? `${form.url.replace(REVIEW, "")} ${name}` : [])),
  );
  expectOnly(stricter, STRICTER);
});

test("every form shows the preview of its operation: on its page, or on one below its path", () => {
  const isShown = (form: Route, name: string) =>
    routes.some(
      ({ file, url, previews }) =>
        file === form.file && `${url}/`.startsWith(`${form.url}/`) && previews.includes(name),
    );
  const unshown = forms.flatMap((form) =>
    form.runs.flatMap((name) => (hasPreview(name) && !isShown(form, name) ? `${form.url} ${name}` : [])),
  );
  expectOnly(unshown, WITHOUT_PREVIEW);
  for (const [name, { operation, question }] of Object.entries(GROUP_ACTIONS))
    expect(question !== undefined, name).toBe(hasPreview(operation));
});

test("the form of all decisions has the role of their list, and the preview of any operation", () => {
  const { config, previews } = forms.find(({ url }) => url === `/_decisions${REVIEW}`)!;
  const list = operationNamed("decision-list")!;
  expect([config.role, config.in, previews]).toEqual([list.role, list.in, [UNKNOWN]]);
});

test("a button that removes an entry leads to the preview, and changes nothing before that is confirmed", async () => {
  await using site = await startWebsite({});
  const [user, { place }, name, collection] = [new Administrator(town), town, "sample", "default"];
  await place.ask("watch-save", { name, query: "fern" });
  await place.ask("notification-save", { name, webhook: site.url });
  await place.ask("other-archive-save", { id: name, protocol: "memento", url: `${site.url}/` });
  await place.ask("peer-invite", { name });
  await place.ask("session-save", { name, login: { exported: "id=1", site: site.url } });
  await place.ask("site-save", { collection, host: "town.example", title: "Town" });
  const image = Buffer.from(pngImage(8, 8, Buffer.alloc(64))).toString("base64");
  await place.ask("collection-image-save", { name: collection, image });
  await place.ask("campaign-create", { creation: { name, collection, capacity: 0 }, seeds: [site.url] });
  const id = await place.ask("crawl-start", { seed: `${site.url}/` });
  await town.until("the end of the crawl", async () => (await user.open(`/crawl?id=${id}`)).includes("Delete crawl"));
  const lastChange = async () => (await place.ask("audit-list", { limit: 1 })).changes;
  for (const [page, label] of Object.entries({
    "/_watches": "Remove",
    "/notifications": "Remove",
    "/other-archives": "Remove",
    "/invitations": "Revoke",
    "/crawls/sessions": "Delete",
    "/_site/notes?collection=default&host=town.example": "Delete the public fields…",
    "/collection?name=default": "Remove image",
    "/campaigns/settings?name=sample": "Delete campaign",
    [`/crawl?id=${id}`]: "Delete crawl",
  })) {
    const before = await lastChange();
    await user.open(page);
    expect(await user.press(label), page).toContain('id="preview"');
    expect(await lastChange(), page).toEqual(before);
    await user.press("Confirm");
    expect(await lastChange(), page).not.toEqual(before);
  }
});
