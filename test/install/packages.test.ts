/**
 * The packages as users get them: packed and installed by npm in folders outside this checkout. What is not in npm's cache
 * comes from the package registry.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { cp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { locked } from "../../tools/scripts/lock.mjs";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { copiedRepository } from "../testkit/copied-repository.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { gzipEach, pageRecord, warcinfo } from "../testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const LIBRARIES = ["node/dist/contract", "node/dist/client", "pulumi/dist"];
/** Generating the type declarations of the libraries is slow, so they are kept between runs. */
const KEPT_BUILDS = join(CACHE, "library-builds");
const SEARCHABLE_MS = 60_000;
/** With an empty cache, packing builds the type declarations. */
const PACK_MS = 10 * 60_000;
const GIT_MS = 15 * 60_000;
const runProgram = promisify(execFile);
const run = async (cwd: string, program: string, ...args: readonly string[]) =>
  (await runProgram(program, args, { cwd })).stdout;

/** A copy of the sources, because `npm pack` changes files while it runs. */
let repository: TempDir;
/** The packages of `npm pack`. */
let packages: TempDir;

beforeAll(async () => {
  repository = await copiedRepository();
  // `npm pack` skips builds whose inputs are unchanged. The installation from git builds everything from scratch.
  await locked("bundle of the node", () =>
    cp(join(ROOT, "node/dist"), join(repository.path, "node/dist"), { recursive: true }),
  );
  await copyLibraries(KEPT_BUILDS, repository.path);
  packages = await tempDir("packages");
});
afterAll(async () => {
  await copyLibraries(repository.path, KEPT_BUILDS);
  await repository.remove();
  await packages.remove();
});

/** Replaces the build results of the libraries in one folder by those in another. */
async function copyLibraries(from: string, to: string): Promise<void> {
  await locked("library builds", async () => {
    for (const library of LIBRARIES.filter((one) => existsSync(join(from, one)))) {
      await rm(join(to, library), { recursive: true, force: true });
      await cp(join(from, library), join(to, library), { recursive: true });
    }
  });
}

async function pack(workspace: string): Promise<string> {
  const name = await run(
    join(repository.path, workspace),
    "npm",
    "pack",
    "--silent",
    `--pack-destination=${packages.path}`,
  );
  return join(packages.path, name.trim());
}

/** Installs into an empty folder. */
async function install(folder: TempDir, source: string): Promise<void> {
  // Node and Pulumi's own packages are large, so they are those of this checkout.
  const args = ["--prefer-offline", "--omit=optional", "--legacy-peer-deps", "--no-audit", "--no-fund"];
  await run(folder.path, "npm", "install", ...args, source);
  await symlink(join(ROOT, "node_modules/@pulumi"), join(folder.path, "node_modules/@pulumi"));
}

async function storesAndSearches(folder: TempDir): Promise<void> {
  await using node = await startArchiveNode({ program: join(folder.path, "node_modules/.bin/archive-node") });
  await using client = nodeClient(node.url, { ca: node.caPem });
  const page = "<html lang=en><title>Ferns</title><p>The spleenwort grows on walls.</html>";
  const stored = await client.call("/api/v1/collections/default/warcs", {
    method: "POST",
    headers: { authorization: `Bearer ${node.token}`, "content-type": "application/warc" },
    body: gzipEach([warcinfo(), pageRecord("https://example.org/ferns", page)]),
  });
  expect(stored).toMatchObject({ status: 201, json: { captures: 1, damaged: [] } });
  const hits = await waitUntil(
    "the page to be found",
    async () => {
      const { json } = await client.call("/api/v1/search?q=spleenwort");
      const { hits } = json as { readonly hits: readonly { readonly url: string }[] };
      return hits.length > 0 && hits;
    },
    { deadlineMs: SEARCHABLE_MS },
  );
  expect(hits).toMatchObject([{ url: "https://example.org/ferns" }]);
}

/** A program that creates an archive with Pulumi's mock engine, and prints the types of the resources. */
const programOf = (load: string) => `${load}
pulumi.runtime.setMocks({
  newResource: ({ type, inputs }) => {
    console.log(type);
    return { id: "1", state: inputs };
  },
  call: ({ inputs }) => inputs,
});
new ArchiveNodeObject("library", { namespace: "archives", spec: { storage: { size: "10Gi" } } });
`;
const MADE = "archivestream:k8s:Node\nkubernetes:archivestream.io/v1alpha1:ArchiveNode\n";

async function makesArchives(folder: TempDir, components: string): Promise<void> {
  const programs = {
    "module.mjs": `import { ArchiveNodeObject } from "${components}";\nimport * as pulumi from "@pulumi/pulumi";`,
    "script.cjs": `const { ArchiveNodeObject } = require("${components}");\nconst pulumi = require("@pulumi/pulumi");`,
  };
  for (const [name, load] of Object.entries(programs)) {
    await writeFile(join(folder.path, name), programOf(load));
    expect(await run(folder.path, process.execPath, name)).toBe(MADE);
  }
  const source = `import { ArchiveNodeObject } from "${components}";
new ArchiveNodeObject("a", { namespace: "archives", spec: { storage: { size: "10Gi" } } });
// @ts-expect-error no such field
new ArchiveNodeObject("b", { namespace: "archives", spec: { storage: { sice: "10Gi" } } });
`;
  for (const module of ["esnext", "commonjs"]) {
    await compiles(folder, source, ["--module", module, "--moduleResolution", "bundler"]);
  }
  await compiles(folder, source, ["--module", "nodenext"]);
}

async function compiles(folder: TempDir, source: string, options: readonly string[]): Promise<void> {
  await writeFile(join(folder.path, "program.ts"), source);
  const tsc = join(ROOT, "node_modules/.bin/tsc");
  const printed = await run(folder.path, tsc, "--noEmit", "--strict", "--skipLibCheck", ...options, "program.ts").catch(
    ({ stdout }: { readonly stdout: string }) => stdout,
  );
  expect(printed).toBe("");
}

test("the package of the node serves an archive, and exports its contract and client with types", {
  timeout: PACK_MS,
}, async () => {
  await using folder = await tempDir("node-package");
  await install(folder, await pack("node"));
  await storesAndSearches(folder);
  // npm refuses to publish a private package.
  expect(await readFile(join(folder.path, "node_modules/@archivestream/node/package.json"), "utf8")).not.toContain(
    '"private"',
  );
  const contract = `import { EXIT_CODES } from "@archivestream/node/contract";\n`;
  await writeFile(join(folder.path, "codes.mjs"), `${contract}console.log(EXIT_CODES.ok);`);
  expect(await run(folder.path, process.execPath, "codes.mjs")).toBe("0\n");
  await compiles(folder, `${contract}export const ok: 0 = EXIT_CODES.ok;`, ["--module", "nodenext"]);
  const client = `import { createClient } from "@archivestream/node/client";
const { call } = createClient({ server: "https://archive.invalid", token: "secret" });\n`;
  await writeFile(join(folder.path, "client.mjs"), `${client}console.log(typeof call);`);
  expect(await run(folder.path, process.execPath, "client.mjs")).toBe("function\n");
  const typed = `export const files: Promise<number> = call("status", {}).then((status) => status.files);
// @ts-expect-error: no such access
void call("collection-add", { name: "news", access: "Open" });`;
  await compiles(folder, client + typed, ["--module", "nodenext"]);
});

test("the package of the Pulumi components works in JavaScript and TypeScript", { timeout: PACK_MS }, async () => {
  await using folder = await tempDir("pulumi-package");
  await install(folder, await pack("pulumi"));
  await makesArchives(folder, "@archivestream/pulumi");
});

async function hasBoth(folder: TempDir): Promise<void> {
  await storesAndSearches(folder);
  await makesArchives(folder, "archive-operator/pulumi");
}

test("npm pack in a fresh clone makes the package of the whole repository, which has both", {
  timeout: PACK_MS,
}, async () => {
  await using clone = await tempDir("fresh-clone");
  await run(clone.path, "git", "clone", "--quiet", repository.path, ".");
  await copyLibraries(repository.path, clone.path);
  const name = await run(clone.path, "npm", "pack", "--silent");
  await using folder = await tempDir("whole-package");
  await install(folder, join(clone.path, name.trim()));
  await hasBoth(folder);
});

// Slow: npm installs all development dependencies to build the package of the test above.
test("the repository can be installed from its git URL", { tags: "full", timeout: GIT_MS }, async () => {
  await using folder = await tempDir("git-package");
  await install(folder, `git+file://${repository.path}`);
  await hasBoth(folder);
});
