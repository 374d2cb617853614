/** The guards of the client, with a scripted `fetch`. `test/node/operations/command-line.test.ts` uses a real archive. */
import { expect, test } from "vitest";
import { createClient, type OperationTypes } from "./client.ts";
import type { ClientOptions, Fetch } from "./connection.ts";

const TOKEN = "secret-token";

function clientWith(respond: () => Response, options: Partial<ClientOptions> = {}) {
  const requests: Parameters<Fetch>[] = [];
  const fetch: Fetch = async (...request) => {
    requests.push(request);
    return respond();
  };
  return {
    requests,
    ...createClient<OperationTypes>({ server: "https://a.invalid", token: TOKEN, fetch, ...options }),
  };
}

test("a call goes below the path prefix, with its precondition", async () => {
  const respond = () => Response.json({ result: null }, { headers: { etag: '"2"' } });
  const { call, requests } = clientWith(respond, { server: "https://a.invalid/archive/" });
  const etags: string[] = [];
  expect(await call("watch-save", {}, { ifMatch: '"1"', onEtag: (etag) => etags.push(etag) })).toBeNull();
  expect(etags).toEqual(['"2"']);
  expect(requests).toMatchObject([
    [
      "https://a.invalid/archive/api/v1/operations/watch-save",
      { redirect: "manual", headers: { authorization: `Bearer ${TOKEN}`, "if-match": '"1"' } },
    ],
  ]);
});

test.each<Partial<ClientOptions>>([
  { server: "http://a.invalid" },
  { server: "http://localhost.invalid" },
  { server: `https://user:${TOKEN}@a.invalid` },
  { server: `https://a.invalid/?token=${TOKEN}` },
  { server: "a.invalid:8443" },
  { token: `${TOKEN}\nmore` },
  { token: "" },
])("%j is refused without quoting a secret", (options) => {
  const message: unknown = expect.not.stringContaining(TOKEN);
  expect(() => clientWith(() => Response.error(), options)).toThrow(
    expect.objectContaining({ code: "bad-options", message }),
  );
});

test.each<Partial<ClientOptions>>([{ server: "http://[::1]:8480" }, { server: "http://a.invalid", allowHttp: true }])(
  "%j may use plain HTTP",
  async (options) => {
    expect(await clientWith(() => Response.json({ result: 1 }), options).call("status", {})).toBe(1);
  },
);

test.each([
  [new Response(null, { status: 307, headers: { location: "/other" } }), { code: "redirected", status: 307 }],
  [new Response("<html>"), { code: "bad-response" }],
  [new Response("<html>", { status: 502 }), { code: "bad-response", status: 502 }],
  [
    Response.json({ code: "bad-query", detail: `not ${TOKEN}`, field: "/name" }, { status: 400 }),
    { code: "bad-query", status: 400, field: "/name", message: "not [token]" },
  ],
])("response %# is an error", async (response, error) => {
  const { call, requests } = clientWith(() => response);
  await expect(call("status", {})).rejects.toMatchObject(error);
  expect(requests).toHaveLength(1);
});
