/** An administrator who uses only the pages of an archive. */
import type { Browser, Page } from "playwright-core";
import { expect } from "vitest";
import type { SampleFile } from "./uploads.ts";

const SOON = { timeout: 120_000, interval: 1_000 };

export interface ArchiveLogin {
  readonly webUrl: string | undefined;
  readonly token: string;
}

export class AdministratorInBrowser {
  readonly page: Page;

  private constructor(page: Page) {
    this.page = page;
  }

  static async logIn(browser: Browser, { webUrl = "", token }: ArchiveLogin): Promise<AdministratorInBrowser> {
    const administrator = new AdministratorInBrowser(await browser.newPage({ baseURL: webUrl, locale: "en" }));
    administrator.page.setDefaultTimeout(SOON.timeout);
    await administrator.#untilShown("/login?next=/manage", "Access token");
    await administrator.page.getByLabel("Access token").fill(token);
    await administrator.#press("Log in");
    return administrator;
  }

  /** It is open to peers, but not to the public. */
  async createCollection(name: string): Promise<void> {
    await this.#open("New collection");
    await this.page.locator("#name").fill(name);
    await this.page.locator("#access").selectOption("Federation");
    await this.#press("Create collection");
  }

  async upload(collection: string, { bytes }: SampleFile): Promise<void> {
    await this.page.goto("/upload");
    await this.page.locator("#collection").selectOption(collection);
    const file = { name: `${collection}.warc.gz`, mimeType: "application/gzip", buffer: bytes };
    await this.page.getByLabel("Choose files").setInputFiles([file]);
    await this.page.getByRole("listitem").filter({ hasText: "In the archive" }).waitFor();
  }

  async switchOnRelay(): Promise<void> {
    await this.#open("Relay");
    await this.page.getByRole("checkbox").check();
    await this.#press("Save");
  }

  /** @returns the invitation */
  async invite(name: string): Promise<string> {
    await this.#open("Invitations");
    await this.#fill("Name for the other archive", name);
    await this.#press("Create invitation");
    return (await this.page.locator("#invitation-text").textContent()) ?? "";
  }

  async accept(invitation: string, name: string): Promise<void> {
    await this.#open("Invitations");
    await this.#fill("Invitation", invitation);
    await this.#press("Continue");
    await this.#fill("Name for the other archive", name);
    await this.#press("Accept invitation");
    expect(await this.page.getByRole("alert").allInnerTexts()).toEqual([]);
  }

  async untilConnected(name: string): Promise<void> {
    await this.#untilShown("/peers", `${name} Connected`);
  }

  /** @returns the entry of the peer in the list of peers */
  async peerEntry(name: string): Promise<string> {
    await this.page.goto("/peers");
    const link = this.page.getByRole("link", { name, exact: true });
    return (await this.page.getByRole("listitem").filter({ has: link }).first().textContent()) ?? "";
  }

  async untilFound({ word, urls }: SampleFile): Promise<void> {
    await this.#untilShown(`/search?q=${word}`, urls[0]?.replace("https://", "") ?? "");
  }

  /** Creates a policy that copies the collection of that name from the peer of that name. */
  async copyFrom(name: string): Promise<void> {
    await this.createCollection(name);
    await this.#open("Policies");
    await this.page.getByRole("link", { name: "New policy", exact: true }).click();
    await this.#fill("Name", name);
    await this.page.getByRole("checkbox", { name }).check();
    await this.#fill("Collections", name);
    await this.#press("Create policy");
  }

  async untilHeld(collection: string, { sha256 }: SampleFile): Promise<void> {
    await this.#untilShown(`/api/v1/collections/${collection}/warcs`, sha256);
  }

  async #untilShown(path: string, text: string): Promise<void> {
    const shown = async () => {
      await this.page.goto(path);
      return this.page.locator("body").textContent();
    };
    await expect.poll(shown, SOON).toContain(text);
  }

  async #open(card: string): Promise<void> {
    await this.page.goto("/manage");
    await this.page.getByText("All pages", { exact: true }).click();
    await this.page.getByRole("link", { name: card, exact: true }).first().click();
  }

  #fill(label: string, text: string): Promise<void> {
    return this.page.getByLabel(label, { exact: true }).first().fill(text);
  }

  async #press(name: string): Promise<void> {
    const loaded = this.page.waitForEvent("load");
    await Promise.all([loaded, this.page.getByRole("button", { name, exact: true }).click()]);
  }
}
