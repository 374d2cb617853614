/**
 * Collections that users create, describe and restrict in the browser.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { publicCollections } from "../../testkit/clients/made-collection.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const DEADLINE_MS = 120_000;
const PAGE = "http://example.org/open";
const SHUT = "http://example.org/shut";

test(
  "a collection created in the browser accepts files at once, has rules and a description, and survives a restart",
  async () => {
    await using dir = await tempDir("collection-settings");
    const rules = { name: "theses", access: "Public", embargo: "0", exclude: "" };
    {
      await using node = await startArchiveNode({ dataDir: dir.path });
      await using archive = new NodeArchive(node);
      const person = await logIn(node);
      const save = (more: Record<string, string>) =>
        person.send("/collection", "/collection", { ...rules, do: "save", ...more });
      expect(await save({ name: "Not a name" })).toBe(400);
      expect(await save({})).toBe(303);
      // The form for a new collection must not change an existing one.
      expect(await save({ new: "true", access: "Private" })).toBe(400);
      expect((await archive.upload(gzipEach([pageRecord(PAGE), pageRecord(SHUT)]), "theses")).status).toBe(201);
      expect(await archive.cdx(SHUT, "theses")).toHaveLength(1);
      const anonymous = async () => (await fetch(`${node.webUrl}/theses/cdx?url=${PAGE}`)).status;
      expect(await save({ access: "Private", networks: "127.0.0.300/8" })).toBe(400);
      expect(await save({ access: "Private", networks: "192.0.2.0/24" })).toBe(303);
      expect(await anonymous()).toBe(401);
      expect(await save({ access: "Private", networks: "192.0.2.0/24,\r\n127.0.0.0/8 ::1/128" })).toBe(303);
      expect(await anonymous()).toBe(200);
      expect(await save({ exclude: "example.org/shut" })).toBe(303);
      expect(await archive.cdx(SHUT, "theses")).toEqual([]);
      const opened = async () => (await person.get(`/theses/2026/${SHUT}`)).text;
      expect(await opened()).toContain("This page is not shown");
      const removed = gzipEach([pageRecord(`${PAGE}/removed`)]);
      await archive.upload(removed, "theses");
      await archive.withdraw(sha256Of(removed), "theses");
      const statusOfRemoved = async () => (await person.get(`/theses/2026/${PAGE}/removed`)).status;
      expect(await statusOfRemoved()).toBe(410);
      const described = {
        name: "theses",
        title: "Theses <b>",
        text: "One.\n\nTwo.",
        language: "en",
        contact: "a@example.org",
        silent: "on",
      };
      expect(await person.send("/collection?name=theses", "/collection", described)).toBe(303);
      expect(await opened()).toContain("This page is not in the archive");
      expect(await statusOfRemoved()).toBe(404);
      expect(await publicCollections(node)).toEqual(["default", "theses"]);
      expect(await save({ name: "default", access: "Private" })).toBe(303);
    }
    await using node = await startArchiveNode({ dataDir: dir.path });
    await using archive = new NodeArchive(node);
    expect(await publicCollections(node)).toEqual(["theses"]);
    expect(await archive.cdx(PAGE, "theses")).toHaveLength(1);
    expect(await archive.cdx(SHUT, "theses")).toEqual([]);
    const page = await (await fetch(`${node.webUrl}/theses/`, { headers: { accept: "text/html" } })).text();
    expect(page).toContain("Theses &lt;b&gt;");
    expect(page).toContain('<p lang="en">Two.</p>');
    expect(page).toContain('href="mailto:a@example.org"');
  },
  DEADLINE_MS,
);

test.skipIf(!hasBrowser())(
  "no button of the settings page drops the chosen access level, and an old form does not undo it",
  async () => {
    await using node = await startArchiveNode();
    const person = await logIn(node);
    await person.send("/collection", "/collection", { name: "theses", access: "Public", embargo: "0" });
    await using browser = await openBrowser();
    const context = await browser.newContext();
    const [page, old] = [await context.newPage(), await context.newPage()];
    const [name = "", value = ""] = person.cookie.split("=");
    await context.addCookies([{ name, value, url: node.webUrl ?? "" }]);
    for (const tab of [page, old]) await tab.goto(`${node.webUrl}/collection?name=theses`);
    const anonymous = async () => (await fetch(`${node.webUrl}/theses/cdx?url=${PAGE}`)).status;

    await page.getByLabel("Readable by").selectOption("Private");
    await page
      .getByLabel("Image file")
      .setInputFiles({ name: "a.png", mimeType: "image/png", buffer: Buffer.from("") });
    const asked = page.waitForEvent("dialog").then((dialog) => dialog.dismiss());
    await page.getByRole("button", { name: "Upload image" }).click();
    await asked;
    await page.getByLabel("Title", { exact: true }).fill("Theses");
    page.once("dialog", (dialog) => void dialog.accept());
    await page.getByRole("button", { name: "Save description" }).click();
    await page.getByText("Some who can read theses now lose access").waitFor();
    expect(await anonymous()).toBe(200);
    await page.getByRole("button", { name: "Confirm" }).click();
    await page.getByText("Your changes were saved. Readable by: Logged-in users.").waitFor();
    expect(await anonymous()).toBe(401);

    await old.getByLabel("Contact for readers").fill("a@example.org");
    await old.getByRole("button", { name: "Save access settings" }).click();
    await old.getByText("Your changes were saved.").waitFor();
    expect(await anonymous()).toBe(401);
    expect(await old.getByLabel("Title", { exact: true }).inputValue()).toBe("Theses");
    expect(await old.getByLabel("Contact for readers").inputValue()).toBe("a@example.org");
  },
  DEADLINE_MS,
);
