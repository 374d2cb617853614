/**
 * No front ignores an option of a call that takes something away. The cases are generated from the declarations.
 *
 * @module-tag system
 */
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { afterAll, beforeAll, expect, test } from "vitest";
import { OPERATIONS, type OperationName, operationNamed } from "../../../node/src/features/operations.ts";
import { callStrictly } from "../../../node/src/start/control/strict-call.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";

interface Described {
  readonly operationId?: string;
  readonly parameters?: readonly {
    readonly name: string;
    readonly in: string;
    readonly required?: boolean;
    readonly schema: TSchema;
  }[];
}

const TEXTS = ["default", "a".repeat(64), "a".repeat(16), "sample.example", "fr"];

let node: TestNode;
beforeAll(async () => {
  node = await startTestNode({ web: true });
});
afterAll(() => node[Symbol.asyncDispose]());

async function send(method: string, path: string, body?: string, type = "application/json") {
  const headers = { authorization: `Bearer ${node.token}`, ...(body && { "content-type": type }) };
  const response = await fetch(`${node.webUrl}${path}`, { method, headers, ...(body && { body }) });
  return `${response.status} ${await response.text()}`;
}

/** Ends with `?` or `&`. */
function sampleUrl(pattern: string, { parameters = [] }: Described): string {
  let url = `${pattern}?`;
  for (const { name, in: place, schema } of parameters.filter((one) => one.required)) {
    const value = String(TEXTS.find((text) => Value.Check(schema, text)) ?? Value.Create(schema));
    url = place === "path" ? url.replace(`{${name}}`, value) : `${url}${name}=${value}&`;
  }
  return url;
}

test("every operation refuses an unknown option, from a command and by its name", async () => {
  for (const name of Object.keys(OPERATIONS)) {
    await expect(callStrictly(node.dataDir, name as never, { later: true } as never), name).rejects.toThrow(
      "/later: is unknown",
    );
    expect(await send("POST", `/api/v1/operations/${name}`, '{"later": true}'), name).toContain("/later: is unknown");
  }
});

test("every DELETE refuses an option that is misspelt or in the body", async () => {
  const { paths } = (await (await fetch(`${node.webUrl}/api/v1/openapi.json`)).json()) as {
    paths: Record<string, { delete?: Described }>;
  };
  // An unfinished upload follows tus, and is not in the archive yet.
  const urls = Object.entries(paths).flatMap(([path, route]) =>
    route.delete && path.startsWith("/api/") && !path.includes("/uploads/") ? sampleUrl(path, route.delete) : [],
  );
  expect(urls.length).toBeGreaterThan(20);
  for (const url of urls) {
    expect.soft(await send("DELETE", `${url}Trash=true`), url).toMatch(/^400 .*Trash/);
    expect
      .soft(await send("DELETE", url, '{"trash": true}'), url)
      .toMatch(/^400 .*(trash: is unknown|must be an object)/);
    expect.soft(await send("DELETE", url, '{"trash": true}', "text/plain"), url).toMatch(/^(400|415) /);
    expect
      .soft(await send("DELETE", url, "trash=true", "application/x-www-form-urlencoded"), url)
      .toMatch(/^(400|415) /);
  }
});

test("the refusal of an option in the body says where it belongs", async () => {
  for (const path of ["default", `default/warcs/${"a".repeat(64)}`])
    expect
      .soft(await send("DELETE", `/api/v1/collections/${path}`, '{"trash": true}'), path)
      .toContain("send it in the query");
});

/** A valid body for each hand-written route that can take something away. */
const DESTRUCTIVE: Readonly<Record<string, object>> = {
  "POST collections/*/withdrawn-pages": { address: "example.org", reason: "asked", tellReaders: true },
  "POST campaigns/*/seeds/removal": { seeds: ["sample.invalid"] },
  "POST campaigns/*/commands": { action: "pause" },
};
/** The operations that the other ones call, or `null` for those that only store or read the file in their body. */
const HARMLESS: Readonly<Record<string, OperationName | null>> = {
  "POST archive-copies": "copy-start",
  "POST campaign-offers/*/*/acceptance": "campaign-accept",
  "POST campaigns": "campaign-create",
  "PATCH campaigns/*": "campaign-set",
  "POST campaigns/*/approval": "campaign-approve",
  "POST campaigns/*/seeds": "campaign-add-seeds",
  "PUT campaigns/*/terms": "campaign-set-terms",
  "POST collections/*/copies/files/*/fetch": "copies-fetch",
  "POST coverage": "coverage-start",
  "POST collections/*/uploads": null,
  "PATCH collections/*/uploads/*": null,
  "POST collections/*/wacz": null,
  "POST collections/*/warcs": null,
  "POST url-lists": null,
};

async function routesWithBody() {
  const { paths } = (await (await fetch(`${node.webUrl}/api/v1/openapi.json`)).json()) as {
    paths: Record<string, Record<string, Described>>;
  };
  return Object.entries(paths)
    .filter(([path]) => /^\/api\/v1\/(?!federation\/|operations\/)/.test(path))
    .flatMap(([path, routes]) =>
      ["POST", "PUT", "PATCH"].flatMap((method) => {
        const route = routes[method.toLowerCase()];
        const key = `${method} ${path.slice("/api/v1/".length).replaceAll(/\{\w+\}/g, "*")}`;
        return route ? { key, method, path, route, operation: operationNamed(route.operationId ?? "") } : [];
      }),
    );
}

test("the tables have every hand-written POST, PUT and PATCH", async () => {
  const keys = (await routesWithBody()).flatMap(({ key, operation }) => (operation ? [] : key));
  expect(keys.sort()).toEqual(Object.keys({ ...DESTRUCTIVE, ...HARMLESS }).sort());
  expect(Object.values(HARMLESS).filter((name) => name && operationNamed(name)?.preview)).toEqual([]);
});

test("every destructive POST and PUT refuses an option that is unknown or in the wrong place", async () => {
  const routes = (await routesWithBody()).filter(({ key, operation }) => key in DESTRUCTIVE || operation?.preview);
  expect(routes.length).toBeGreaterThan(12);
  for (const { key, method, path, route } of routes) {
    const [url, body = {}] = [sampleUrl(path, route), DESTRUCTIVE[key]];
    const inQuery = (route.parameters ?? []).flatMap((one) => (one.in === "query" ? one.name : []));
    for (const name of ["keep", ...Object.keys(body)])
      expect
        .soft(await send(method, `${url}${name}=true`, JSON.stringify(body)), key)
        .toMatch(new RegExp(`^400 .*(${name}|querystring must NOT have additional)`));
    for (const name of ["keep", ...inQuery])
      expect
        .soft(await send(method, url, JSON.stringify({ ...body, [name]: true })), key)
        .toMatch(new RegExp(`^400 .*${name}`));
    expect
      .soft(await send(method, url, JSON.stringify({ ...body, keep: true }), "text/plain"), key)
      .toMatch(/^(400|415) /);
  }
});

test("commands report what the node did", async () => {
  const run = (...args: string[]) => runCommandInProcess(...args, "--data", node.dataDir);
  await using archive = new NodeArchive(node);
  const { bytes, sha256 } = sampleFile({ name: "reported", pages: 1 });
  await archive.upload(bytes);
  expect(JSON.parse((await run("withdraw", sha256, "--trash", "--json")).stdout)).toMatchObject({ isInTrash: true });
  expect(JSON.parse((await run("withdraw", sha256, "--json")).stdout)).toMatchObject({ isInTrash: false });
  expect(await run("withdraw", sha256, "--trash")).toMatchObject({ exitCode: 1, stdout: "" });
  await sendNodeCommand(node.dataDir, "collection-add", { name: "twice", access: "Public" });
  expect((await run("collection", "remove", "twice")).stderr).toBe("");
  expect((await run("collection", "remove", "twice")).stderr).toContain("nothing was changed");
});
