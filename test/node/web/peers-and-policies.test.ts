/**
 * Two archives are connected and copy a collection, using only the forms of their pages, with scripts turned off.
 *
 * @module-tag system
 */
import type { Browser, Page } from "playwright-core";
import { expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";

const SOON = { timeout: 90_000, interval: 500 };

async function administratorOf({ loginLink = "", webUrl = "" }: TestNode, browser: Browser) {
  const page = await browser.newPage({ baseURL: webUrl, javaScriptEnabled: false, locale: "en" });
  await page.goto(loginLink);
  const press = (name: string | RegExp) => page.getByRole("button", { name, exact: true }).click();
  const follow = (name: string) => page.getByRole("link", { name, exact: true }).first().click();
  const open = async (card: string) => {
    await page.goto("/manage");
    await page.getByText("All pages", { exact: true }).click();
    await follow(card);
  };
  const fill = (label: string, text: string) => page.getByLabel(label, { exact: true }).fill(text);
  return { page, press, follow, open, fill };
}

const textOf = async (page: Page, selector = "main") => (await page.locator(selector).textContent()) ?? "";
const shows = (page: Page, text: string) =>
  expect.poll(() => page.reload().then(() => textOf(page)), SOON).toContain(text);

test.skipIf(!hasBrowser())(
  "two archives are connected and copy a collection that was created in the browser",
  async () => {
    const [town, library] = await Promise.all([startTestNode(), startTestNode()]);
    await using _town = town;
    await using _library = library;
    await using browser = await openBrowser();
    const [atTown, atLibrary] = await Promise.all([administratorOf(town, browser), administratorOf(library, browser)]);
    const createCollection = async ({ page, open, press }: typeof atTown) => {
      await open("New collection");
      await page.locator("#name").fill("minutes");
      await page.locator("#access").selectOption("Federation");
      await press("Create collection");
    };
    await createCollection(atTown);
    const file = sampleFile({ name: "minutes", pages: 1 });
    await using ofTown = new NodeArchive(town);
    await using ofLibrary = new NodeArchive(library);
    expect((await ofTown.upload(file.bytes, "minutes")).status).toBe(201);

    // The library adds the address that the town hands over, and confirms the id that it finds there.
    await Promise.all([atTown.open("Partner archives"), atLibrary.open("Partner archives")]);
    await atTown.fill("Name of this archive", "Town hall");
    await atTown.press("Save name");
    const address = await textOf(atTown.page, "#own-address");
    await atLibrary.fill("Address", "https://127.0.0.1:9");
    await atLibrary.fill("Name", "Town <archive>");
    await atLibrary.press("Add partner");
    expect(await textOf(atLibrary.page)).toContain("No archive could be identified");
    await atLibrary.fill("Address", address);
    await atLibrary.press("Add partner");
    expect(await textOf(atLibrary.page)).toContain(await textOf(atTown.page, "#own-id"));
    await atLibrary.press("Trust this archive");
    await shows(atTown.page, "Waiting for approval");
    await atTown.open("To decide");
    await atTown.press(/^Approve/);
    await atTown.open("Partner archives");
    await shows(atLibrary.page, "Town <archive> Connected");

    await atLibrary.follow("Town <archive>");
    await atLibrary.press("Test the connection");
    expect(await textOf(atLibrary.page, "#check")).toMatch(/The connection works.*identity OK/s);

    // A refused form keeps what was typed.
    await atLibrary.open("Policies");
    await atLibrary.follow("New policy");
    await atLibrary.fill("Name", "town & minutes");
    await atLibrary.page.getByLabel("Town <archive>").check();
    await atLibrary.fill("Collections", "minutes");
    await atLibrary.fill("Interval", "often");
    await atLibrary.press("Create policy");
    expect(await textOf(atLibrary.page)).toContain("Check the field “Interval”");
    await atLibrary.fill("Interval", "1s");
    await atLibrary.press("Create policy");
    await shows(atLibrary.page, "collections that this archive lacks: minutes.");
    await createCollection(atLibrary);
    await atLibrary.open("Policies");
    await shows(atLibrary.page, "1 of 1 file copied");
    expect(await textOf(atLibrary.page)).toContain("minutes · Town <archive> · every 1s");
    expect((await ofLibrary.get(`/api/v1/collections/minutes/warcs/${file.sha256}`)).status).toBe(200);

    await atLibrary.open("Partner archives");
    await atLibrary.press("Block: Town <archive>");
    await atLibrary.press("Confirm");
    await atLibrary.follow("Town <archive>");
    await atLibrary.press("Test the connection");
    expect(await textOf(atLibrary.page, "#check")).toMatch(/Failed: trust, on this archive's side.*Unblock the peer/s);
    await atLibrary.open("Policies");
    await shows(atLibrary.page, "The peer Town <archive> is blocked.");
    await atLibrary.follow("town & minutes");
    await atLibrary.page.getByLabel("Suspended").check();
    await atLibrary.press("Save");
    expect(await textOf(atLibrary.page)).toContain("Suspended");
    await atLibrary.follow("town & minutes");
    await atLibrary.press("Remove policy");
    await atLibrary.press("Confirm");
    await atLibrary.open("Partner archives");
    await atLibrary.press("Unblock: Town <archive>");
    await atLibrary.follow("Town <archive>");
    await atLibrary.fill("Name", "");
    await atLibrary.press("Save");
    expect(await textOf(atLibrary.page, "h1")).toBe("Town hall");
    await atLibrary.fill("Name", "Town");
    await atLibrary.page.locator("summary", { hasText: "Advanced" }).click();
    await atLibrary.fill("Region", "north");
    await atLibrary.press("Save");
    await atLibrary.press("Remove: Town");
    await atLibrary.press("Confirm");
    expect(await textOf(atLibrary.page)).toContain("This archive has no peers.");
    await atLibrary.open("Audit log");
    const log = await textOf(atLibrary.page);
    for (const action of [
      "Peer trusted",
      "Peer blocked",
      "Peer unblocked",
      "Peer changed",
      "Peer removed",
      "Policy saved",
      "Policy removed",
    ]) {
      expect(log).toContain(action);
    }
  },
);

test.skipIf(!hasBrowser())("an invitation connects two archives, which then search and copy", async () => {
  const [town, library] = await Promise.all([startTestNode(), startTestNode()]);
  await using _town = town;
  await using _library = library;
  await using browser = await openBrowser();
  const [atTown, atLibrary] = await Promise.all([administratorOf(town, browser), administratorOf(library, browser)]);
  await atTown.open("New collection");
  await atTown.page.locator("#name").fill("minutes");
  await atTown.page.locator("#access").selectOption("Federation");
  await atTown.press("Create collection");
  const file = sampleFile({ name: "invited", pages: 1 });
  await using ofTown = new NodeArchive(town);
  await using ofLibrary = new NodeArchive(library);
  await ofTown.upload(file.bytes, "minutes");

  const invite = async (name: string) => {
    await atTown.open("Invitations");
    await atTown.fill("Name for the other archive", name);
    await atTown.press("Create invitation");
    return textOf(atTown.page, "#invitation-text");
  };
  const paste = async (text: string) => {
    await atLibrary.open("Invitations");
    await atLibrary.fill("Invitation", text);
    await atLibrary.press("Continue");
  };
  const revoked = await invite("Nobody");
  await atTown.press(/^Revoke: Nobody/);
  await atTown.press("Confirm");
  await paste(revoked);
  await atLibrary.press("Accept invitation");
  expect(await textOf(atLibrary.page)).toContain("has been revoked");

  const text = await invite("The <library>");
  await paste(text.slice(0, -12));
  expect(await textOf(atLibrary.page)).toContain("its end is cut off");
  expect(await atLibrary.page.locator("#invitation").inputValue()).toBe(text.slice(0, -12));
  await paste(text.replace(/.{72}/g, "$&\n"));
  for (const fact of [town.nodeId, new URL(town.url).port, "minutes"])
    expect(await textOf(atLibrary.page)).toContain(fact);
  await atLibrary.fill("Name for the other archive", "Town <archive>");
  await atLibrary.press("Accept invitation");
  await shows(atLibrary.page, "Connected to Town <archive>.");
  const connected = atLibrary.page.url();
  await atLibrary.page.locator("#joint").fill(file.word);
  await atLibrary.press("Search both archives");
  await shows(atLibrary.page, new URL(file.urls[0] ?? "").hostname);

  await atLibrary.page.goto(connected);
  await atLibrary.press("Keep a mirror: minutes");
  await shows(atLibrary.page, "following");
  await shows(atLibrary.page, "Files here1");
  expect(atLibrary.page.url()).toContain("/mirror?name=minutes");
  // The collection is not public, so the token of the holder grants nothing.
  expect((await ofLibrary.get(`/api/v1/collections/minutes/warcs/${file.sha256}`)).status).toBe(404);
  await atTown.open("Invitations");
  expect(await textOf(atTown.page)).toContain("The <library> used");
});
