import { expect, test } from "vitest";
import { COMMANDS } from "./declarations/all-commands.ts";
import { helpText, parseArguments } from "./program.ts";

const parse = (line: string) => parseArguments(line.split(" "));

test.for([
  ["peer add --data D URL --node-id=ID", "peer add", { data: "D", url: "URL", nodeId: "ID" }],
  ["peer list --data A --data B", "peer list", { data: "B", json: false }],
  ["serve --seed a --data D --seed=b", "serve", { data: "D", seed: ["a", "b"], allowNet: [], crawl: [] }],
  ["identity --data D", "identity", { data: "D" }],
  ["identity recover KEY --data D", "identity recover", { data: "D", keyfile: "KEY" }],
  ["crawl --list - --dry-run", "crawl", { list: "-", dryRun: true, browser: false }],
  ["session add s - --data=-d", "session add", { name: "s", file: "-", data: "-d" }],
  ["warc check a --json -- -b", "warc check", { file: ["a", "-b"], json: true }],
] as const)("%s", ([line, name, input]) => {
  expect(parse(line)).toMatchObject({ name, input });
});

test.for([
  ["peer add --data D", "URL is missing"],
  ["peer list", "--data DIR is missing"],
  ["identity", "--data DIR is missing"],
  ["identity --data D rotate", "--data DIR is missing"],
  ["identity rotat --data D", "too many arguments"],
  ["withdraw-page a --data D", "--reason TEXT is missing"],
  ["peer add a b --data D", "too many arguments"],
  ["peer list --data D --jsno", "unknown option '--jsno' (Did you mean --json?)"],
  ["peer list --data D --json=no", "--json=no"],
  ["peer list --data", "--data"],
  ["peer list --data --json", "--data=--json"],
  ["peer", 'unknown command "peer"; see archive-node help'],
  ["peer lost", "unknown command"],
  ["constructor", "unknown command"],
  ["--data D peer list", "unknown option"],
  ["warc check a --other", "usage: archive-node warc check"],
  ["warc index", "usage: archive-node warc index FILE..."],
] as const)("%s is a usage error", ([line, reason]) => {
  const message: unknown = expect.stringContaining(reason);
  expect(() => parse(line)).toThrow(expect.objectContaining({ code: "BAD_USAGE", message }));
});

test("the help shows all commands, those of a group, or the options of one", () => {
  for (const name of Object.keys(COMMANDS)) expect(helpText([])).toContain(`\n  ${name}  `);
  expect(helpText(["peer", "--help"])).toContain("peer approve");
  expect(helpText(["peer", "--help"])).not.toContain("policy add");
  expect(helpText(["help", "token", "revoke"])).toContain("usage: archive-node token revoke ID --data DIR\n");
  expect(helpText(["serve", "--data", "D", "--help"])).toMatch(/--trust Public\|Private +Who may peer/);
});
