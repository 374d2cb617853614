/**
 * Which failures of a provider's UserInfo endpoint a login survives.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type Account, OpenIdLogin } from "../../../node/src/web/login/openid-login.ts";
import { CLIENT, openIdProvider, type ProviderBehaviour } from "../../testkit/servers/openid-provider.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

/** Never requested. */
const ARCHIVE = "https://archive.example";
const REFUSED = { status: 401, headers: { "www-authenticate": 'Bearer error="invalid_token"' } };

/** Submits the provider's forms. @returns the callback URL */
async function authorize(start: string): Promise<URL> {
  const cookies = new Map<string | undefined, string>();
  const prompts = ["login", "consent"];
  let url = new URL(start);
  while (url.origin !== ARCHIVE) {
    const prompt = url.pathname.startsWith("/interaction/") ? prompts.shift() : undefined;
    const response = await fetch(url, {
      redirect: "manual",
      headers: { cookie: [...cookies.values()].join("; ") },
      ...(prompt && { method: "POST", body: new URLSearchParams({ prompt, login: "ada" }) }),
    });
    expect(response.status, await response.text()).toBe(303);
    for (const line of response.headers.getSetCookie()) cookies.set(line.split("=")[0], line.replace(/;.*/, ""));
    url = new URL(response.headers.get("location") ?? "", url);
  }
  return url;
}

type Variant = ProviderBehaviour & { readonly groupsClaim?: string; readonly nonce?: string };

async function logIn({ groupsClaim = "groups", nonce, ...behaviour }: Variant): Promise<Account> {
  await using dir = await tempDir("user-info");
  await writeFile(join(dir.path, "client-secret"), CLIENT.secret);
  const usual = { hasGroupsInIdToken: true, userInfo: REFUSED };
  await using provider = await openIdProvider({ ada: ["archivists"] }, { ...usual, ...behaviour });
  await provider.open(ARCHIVE);
  const config = { issuer: provider.issuer, clientId: CLIENT.id, credentials: dir.path, groupsClaim };
  const login = new OpenIdLogin(config, () => [{ group: "archivists", role: "administrator" }, { role: "reader" }]);
  try {
    const { url, pending } = await login.begin(`${ARCHIVE}/login/callback`, "/");
    return await login.finish(await authorize(url), { ...pending, nonce: nonce ?? pending.nonce });
  } finally {
    await login.stop();
  }
}

test.each([
  ["with a challenge", REFUSED],
  ["without a challenge", { status: 401 }],
])("after a 401 %s, the groups of the ID token give the role", async (_, userInfo) => {
  expect(await logIn({ userInfo })).toMatchObject({ name: "ada", grants: { archive: "administrator" } });
});

test.each<[string, Variant, string]>([
  ["the ID token has no groups", { hasGroupsInIdToken: false }, "lacks the groups claim"],
  ["the ID token lacks the configured claim", { groupsClaim: "roles" }, "lacks the groups claim"],
  ["the ID token is that of another login", { nonce: "another" }, "unexpected JWT claim"],
  ["UserInfo answers 403", { userInfo: { ...REFUSED, status: 403 } }, "challenge"],
  ["UserInfo answers 500", { userInfo: { status: 500 } }, "status code"],
  ["UserInfo describes another account", { userInfo: { status: 200, body: { sub: "eve" } } }, "unexpected JSON"],
])("the login fails if %s", async (_, variant, message) => {
  await expect(logIn(variant)).rejects.toThrow(message);
});
