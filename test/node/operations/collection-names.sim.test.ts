/** Names of collections against all routes of a node. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { afterAll, beforeAll, expect, test } from "vitest";
import { newNameProblem } from "../../../node/src/contract/collections/collection-settings.ts";
import { PAGE_NAMES } from "../../../node/src/model/collections/page-names.ts";
import type { addOperationRoutes } from "../../../node/src/web/operation-routes.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";

const routes = new Set<string>();
let node: TestNode;
beforeAll(async () => {
  const watch = (message: unknown) => {
    const { fastify } = message as { fastify: Parameters<typeof addOperationRoutes>[0] };
    fastify.addHook("onRoute", ({ url }) => void routes.add(url));
  };
  subscribe("fastify.initialization", watch);
  node = await startTestNode({ web: true });
  // The first request adds the routes.
  await (await fetch(`${node.webUrl}/`)).text();
  unsubscribe("fastify.initialization", watch);
});
afterAll(() => node[Symbol.asyncDispose]());

const isAccepted = (name: string) => newNameProblem(name) === undefined;
const namesIn = (pattern: RegExp) =>
  new Set([...routes].flatMap((url) => pattern.exec(url)?.[1] ?? []).filter(isAccepted));

test("no further page takes a name that a collection may have: begin its path with an underscore", () => {
  expect(namesIn(/^\/([^/]+)$/)).toEqual(new Set(PAGE_NAMES.filter(isAccepted)));
});

test("no route hides a path below a collection", async () => {
  const names = namesIn(/^\/([^/]+)\/(?:$|[:*\d]|cdx|timegate|timemap)/);
  expect(names).toContain("shared");
  for (const name of [...names, "login"]) {
    const title = `Title of ${name}`;
    await sendNodeCommand(node.dataDir, "collection-add", { name, access: "Public", description: { title } });
    expect(await (await fetch(`${node.webUrl}/${name}/`)).text()).toContain(title);
    for (const path of ["cdx?url=", "", "2020id_/", "*/", "timegate/", "timemap/link/"]) {
      const reply = async (collection: string) => {
        const response = await fetch(`${node.webUrl}/${collection}/${path}example.org`, { redirect: "manual" });
        await response.text();
        return [path, response.status, response.headers.get("content-type")];
      };
      expect(await reply(name)).toEqual(await reply("default"));
    }
  }
});

test("the command, the API and the page warn of the name of a page", async () => {
  const [name, warning] = ["crawls", "/crawls is a page of the archive"];
  expect((await runCommandInProcess("collection", "add", name, "--data", node.dataDir)).stderr).toContain(warning);
  expect((await sendNodeCommand(node.dataDir, "collection-show", { name })).nameWarning).toContain(warning);
  expect((await (await logIn(node)).get("/collection?name=crawls")).text).toContain(warning);
  const renamed = await sendNodeCommand(node.dataDir, "collection-set", { name, publicName: "harvests" });
  expect(renamed).not.toHaveProperty("nameWarning");
});

test("adding a collection again succeeds, and says that it exists", async () => {
  const add = () => runCommandInProcess("collection", "add", "maps", "--data", node.dataDir);
  expect(await add()).toMatchObject({ exitCode: 0, stdout: "collection maps created (Public)\n" });
  expect(await add()).toMatchObject({ exitCode: 0, stdout: "collection maps exists already (Public)\n" });
});
