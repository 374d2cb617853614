import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

const WITHOUT_BUNDLER = `data:text/javascript,
  import { registerHooks } from "node:module";
  registerHooks({ resolve(name, context, next) {
    if (name === "rolldown") throw new Error("Cannot find native binding");
    return next(name, context);
  } });`;

test.each(["bundle", "library"])("build/%s.mjs names the Node that it needs if the bundler does not load", (name) => {
  const script = join(import.meta.dirname, `../../build/${name}.mjs`);
  const { stderr } = spawnSync(process.execPath, ["--import", WITHOUT_BUNDLER, script], { encoding: "utf8" });
  expect(stderr).toContain("It needs Node 20.19");
});
