/** Which arguments are for kubectl, which for the node, and which files a pod gets as its input. */
import { expect, test } from "vitest";
import { commandLineOf, nodeArguments } from "./arguments.ts";
import { podArguments } from "./pod-command.ts";

const DATA = ["--data", "/var/lib/archive-node"];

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
  ["-n web copies library report news --format csv", "--namespace=web", "copies report news --format csv"],
  ["copies library --json --context=a news -nweb", "--context=a --namespace=web", "copies --json news"],
  ["upload -c news library a.warc --token-file token", "", "upload --collection news a.warc"],
  ["upload library -cnews a.warc", "", "upload --collection=news a.warc"],
  ["invite --name town library", "", "peer invite --name town"],
  ["search library -- -n", "", "search -- -n"],
  ["logs library -fn web", "--namespace=web", "logs -fn web"],
  ["withdraw library abc -n", "", "withdraw abc -n"],
  ["withdraw library abc -dryrun", "", "withdraw abc -dryrun"],
  ["withdraw library abc --token-file --dry-run", "", "withdraw abc --token-file --dry-run"],
])("%s", (typed, clusterOptions, args) => {
  const line = commandLineOf(typed.split(" "));
  expect([line.archive, line.clusterOptions.join(" "), nodeArguments(line).join(" ")]).toEqual([
    "library",
    clusterOptions,
    args,
  ]);
});

test.each(["status", "copies", "copies --help", "mirror -n web"])("%s names no archive", (typed) => {
  expect(commandLineOf(typed.split(" ")).archive).toBe("");
});

test.each([
  ["campaign create rescue --seeds list.csv --json", "campaign create rescue --seeds - --json"],
  ["campaign create rescue --seeds=list.csv --json", "campaign create rescue --seeds - --json"],
  ["coverage list.csv --json", "coverage - --json"],
])("the file of %s is sent to a pod as standard input", (typed, args) => {
  expect(podArguments(typed.split(" "))).toEqual({ args: [...args.split(" "), ...DATA], file: "list.csv" });
});

test("the data folder is an option also where operands follow --", () => {
  expect(podArguments(["search", "--", "-fern"])).toEqual({ args: ["search", ...DATA, "--", "-fern"] });
});

test.each([
  ["copies report news --output a.html", "redirect"],
  ["peer accept asfp-invite1.secret", "would log the invitation"],
  ["coverage --json list.csv", "and then the options"],
])("%s does not run in a pod", (typed, reason) => {
  expect(() => podArguments(typed.split(" "))).toThrow(reason);
});
