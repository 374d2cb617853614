import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const run = promisify(execFile);

test("libraries that an idle node does not need are not loaded at the start", async () => {
  const composed = new URL("./node.ts", import.meta.url).href;
  const script = `import { Module } from "node:module";
    await import(${JSON.stringify(composed)});
    process.stdout.write(Object.keys(Module._cache).join(" "));`;
  const { stdout } = await run(process.execPath, ["--input-type=module", "-e", script]);
  // All are CommonJS, which this list names.
  const isLoaded = (name: string): boolean => stdout.includes(`/node_modules/${name}/`);
  expect(["prom-client", "ioredis", "@aws-sdk/client-s3", "@smithy/core", "undici", "re2js"].filter(isLoaded)).toEqual([
    "prom-client",
  ]);
});
