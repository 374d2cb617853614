/** Enters a secret of each kind as a user does, and checks that a node can use them. */
import { expect } from "vitest";
import type { SecretKind } from "../../../node/src/archive/secrets/secret-states.ts";
import type { TestNode } from "../nodes/test-node.ts";
import type { Website } from "../servers/website.ts";
import { type LoggedIn, logIn } from "./logged-in.ts";
import { sendNodeCommand } from "./running-node.ts";

/** Part of every secret. */
export const SECRET_WORD = "SESAME";

export async function saveLogin({ dataDir }: Pick<TestNode, "dataDir">, name: string): Promise<void> {
  const exported = `www.example.org\tFALSE\t/\tTRUE\t0\tsid\t${SECRET_WORD}\n`;
  await sendNodeCommand(dataDir, "session-save", { name, login: { exported } });
}

export async function usableLogins({ dataDir }: Pick<TestNode, "dataDir">): Promise<readonly string[]> {
  const logins = await sendNodeCommand(dataDir, "session-list", {});
  return logins.flatMap(({ name, condition }) => (condition === "usable" ? name : [])).toSorted();
}

export async function saveWebhook(admin: LoggedIn, site: Website): Promise<void> {
  const fields = { new: "true", name: "chat", webhook: `${site.url}/hook/${SECRET_WORD}` };
  expect(await admin.send("/notification", "/notification?type=webhook", fields)).toBe(303);
}

/** The node must allow the host of the site in `allowInBrowser`. */
export async function enterSecrets(
  node: TestNode,
  site: Website,
  ofCrawl: { readonly publish?: true } = {},
): Promise<void> {
  const admin = await logIn(node);
  const source = { new: "true", name: "signed", collection: "default", urls: `${site.url}/a.warc?sig=${SECRET_WORD}` };
  const credentials = { [site.url]: `ann:${SECRET_WORD}` };
  const entries: Readonly<Record<SecretKind, () => Promise<unknown>>> = {
    login: () => saveLogin(node, "club"),
    notification: () => saveWebhook(admin, site),
    source: async () => expect(await admin.send("/source?type=urls", "/source?type=urls", source)).toBe(303),
    crawl: () => sendNodeCommand(node.dataDir, "crawl-start", { seed: site.url, credentials, ...ofCrawl }),
  };
  for (const enter of Object.values(entries)) await enter();
}

export async function expectWebhookToWork(admin: LoggedIn, site: Website): Promise<void> {
  const before = site.asked.length;
  await admin.send("/notifications", "/notifications", { key: "chat", do: "test" });
  expect(site.asked.slice(before)).toContain(`/hook/${SECRET_WORD}`);
}
