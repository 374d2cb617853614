/** Which arguments are for kubectl, and which for the node. */
import { expect, test } from "vitest";
import { passedCommand } from "./passed-commands.ts";

test.each([
  ["copies library", "", "copies"],
  ["mirror library", "", "mirror list"],
  ["check library https://example.org/ --fetch", "", "check https://example.org/ --fetch"],
  ["copy library", "", "copy list"],
  [
    "copy library start a.example -n web --archive old --site",
    "--namespace=web",
    "copy start a.example --archive old --site",
  ],
  ["coverage library list.csv --json", "", "coverage - --json"],
  ["-n web copies library report news --format csv", "--namespace=web", "copies report news --format csv"],
  ["copies library --json --context=a news -nweb", "--context=a --namespace=web", "copies --json news"],
])("%s", (typed, clusterOptions, args) => {
  const passed = passedCommand(typed.split(" "));
  expect([passed?.archive, passed?.clusterOptions.join(" "), passed?.args.join(" ")]).toEqual([
    "library",
    clusterOptions,
    args,
  ]);
});

test.each(["status", "copies", "copies --help", "mirror -n web", "why copies"])("%s is not passed on", (typed) => {
  expect(passedCommand(typed.split(" "))).toBeUndefined();
});

test.each(["--seeds list.csv", "--seeds=list.csv"])("the file of %s is sent as standard input", (option) => {
  expect(passedCommand(`campaign library create rescue ${option} --json`.split(" "))).toMatchObject({
    args: ["campaign", "create", "rescue", "--seeds", "-", "--json"],
    input: "list.csv",
  });
});

test("a report is not written into the pod", () => {
  expect(() => passedCommand("copies library report news --output a.html".split(" "))).toThrow("redirect");
});

test("an import reads a claim where the pod has it, and the ArchiveNode from standard input", () => {
  const claims = "/etc/archive-node/allowed/volumes";
  expect(passedCommand(["import", "library", "pywb", "old/wayback", "--all-files"])?.args.join(" ")).toBe(
    `import pywb ${claims}/old/wayback --archive-node - --claims-in ${claims} --all-files`,
  );
  expect(() => passedCommand(["import", "library", "pywb"])).toThrow("CLAIM");
});
