/** An administrator of a member of a group, who has only its pages. */
import { expect } from "vitest";
import { waitUntil } from "../wait-until.ts";
import { untilGroup, untilMember } from "./group-archives.ts";
import type { MirrorArchive } from "./mirror-archives.ts";

export const PAGE = "/_group?name=heritage";

/** Sends forms as a browser does: with the hidden fields, the ticked boxes and the pressed button of the shown page. */
export class Administrator {
  forms = 0;
  page = "";
  readonly archive: MirrorArchive;

  constructor(archive: MirrorArchive) {
    this.archive = archive;
  }

  async open(path: string): Promise<string> {
    this.page = (await (await this.archive.user()).get(path)).text;
    return this.page;
  }

  async press(label: string, typed: Readonly<Record<string, string>> = {}, status = 200): Promise<string> {
    const pattern = new RegExp(`<button([^>]*)>${label}</button>`);
    const form = this.page.match(/<form .*?<\/form>/gs)?.find((one) => pattern.test(one));
    if (form === undefined) throw new Error(`no button "${label}" in ${this.page.split("<main")[1]}`);
    const attribute = (tag: string, name: string) => new RegExp(` ${name}="([^"]*)"`).exec(tag)?.[1];
    const button = pattern.exec(form)?.[1] ?? "";
    const inputs = (form.match(/<input [^>]*>/g) ?? []).filter(
      (tag) => !tag.includes("checkbox") || tag.includes(" checked"),
    );
    const shown = [...inputs, button].flatMap((tag) => {
      const name = attribute(tag, "name");
      return name === undefined ? [] : [[name, attribute(tag, "value") ?? ""] as const];
    });
    const { webUrl = "" } = this.archive.node;
    const { cookie } = await this.archive.user();
    const send = async () => {
      const response = await fetch(`${webUrl}${attribute(button, "formaction") ?? attribute(form, "action")}`, {
        method: "POST",
        headers: { cookie, origin: webUrl, "sec-fetch-site": "same-origin", accept: "text/html" },
        body: new URLSearchParams({ ...Object.fromEntries(shown), ...typed }),
      });
      this.page = await response.text();
      return !this.page.includes("has seen too many attempts") && response;
    };
    // Unlike institutions, these archives share one address, from which an inviter allows ten handshakes a minute.
    const response = await waitUntil("the inviter to allow a handshake", send, { deadlineMs: 120_000, everyMs: 7_000 });
    this.forms += 1;
    expect(response.status, this.page.split("<main")[1]).toBe(status);
    return this.page;
  }

  async invite(): Promise<string> {
    await this.open(PAGE);
    return /id="invitation-text">([^<]+)/.exec(await this.press("Create invitation"))?.[1] ?? "";
  }

  async join(invitation: string): Promise<void> {
    await this.open("/_groups");
    await this.press("Continue", { invitation });
    await this.press("Join group", { space: "1 GB" });
  }

  /** At most one click, once it knows all members. */
  async approve(all: readonly Administrator[]): Promise<void> {
    for (const { archive } of all) await untilMember(this.archive, archive, { health: "connected" });
    const page = await this.open(PAGE);
    if (page.includes("waits for your approval")) await this.press(/>(Approve all \d+)</.exec(page)?.[1] ?? "Approve");
    await untilGroup(this.archive, { members: all.map(() => ({ isApproved: true })) });
  }
}
