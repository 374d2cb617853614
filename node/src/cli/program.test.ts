import { expect, test } from "vitest";
import { OPERATIONS } from "../features/operations.ts";
import type { AnyOperation } from "../operations/operation.ts";
import { loadCommands } from "./groups.ts";
import { OVERVIEW } from "./overview.ts";
import { helpText, parse as parseArguments } from "./program.ts";

const COMMANDS = await loadCommands();
const parse = (line: string) => parseArguments(COMMANDS, line.split(" "));

test.for([
  ["peer add --data D URL --node-id=ID", "peer add", { data: "D", url: "URL", nodeId: "ID" }],
  ["peer list --data A --data B", "peer list", { data: "B", json: false }],
  ["serve --seed a --data D --seed=b", "serve", { data: "D", seed: ["a", "b"], allowNet: [], crawl: [] }],
  ["identity --data D", "identity", { data: "D" }],
  ["identity recover KEY --data D", "identity recover", { data: "D", keyfile: "KEY" }],
  ["crawl --list - --dry-run", "crawl", { list: "-", dryRun: true, browser: false }],
  ["crawl list --server S", "crawl list", { server: "S" }],
  ["crawl example.org --data D", "crawl", { url: "example.org", data: "D" }],
  ["collection set c --featured Yes --full-text off", "collection set", { featured: "true", fullText: "false" }],
  ["mirror set m --suspend on --divided=", "mirror set", { suspend: "true", divided: "" }],
  ["session add s - --data=-d", "session add", { name: "s", file: "-", data: "-d" }],
  ["warc check a --json -- -b", "warc check", { file: ["a", "-b"], json: true }],
] as const)("%s", ([line, name, input]) => {
  expect(parse(line)).toMatchObject({ name, input });
});

test.for([
  ["peer add --data D", "URL is missing"],
  ["identity --data D rotate", 'write the options after "identity rotate"'],
  ["identity rotate --server S", "identity rotate works on the files of this machine"],
  ["peer set P --suspend maybe", "--suspend: expected on or off"],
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

test("each command is found in the group of its first word, without loading the others", async () => {
  for (const name of Object.keys(COMMANDS)) {
    const group = Object.keys(await loadCommands(name.split(" ")[0]));
    expect(group).toContain(name);
    expect(group.length).toBeLessThan(Object.keys(COMMANDS).length);
  }
});

test("the first screen of the help names only commands that exist", () => {
  const names = [...OVERVIEW.matchAll(/^ {2}([a-z-]+(?: [a-z]+)?)/gm)].map(([, name]) => name);
  expect(names).toHaveLength(14);
  expect(Object.keys(COMMANDS)).toEqual(expect.arrayContaining(names));
});

test("the help shows all commands, those of a group, or the options of one", () => {
  const all = helpText(COMMANDS, []);
  for (const name of Object.keys(COMMANDS)) expect(all).toContain(`\n  ${name}  `);
  expect(helpText(COMMANDS, ["peer", "--help"])).toContain("peer approve");
  expect(helpText(COMMANDS, ["peer", "--help"])).not.toContain("policy add");
  expect(helpText(COMMANDS, ["help", "token", "revoke"])).toContain(
    "usage: archive-node token revoke ID (--data DIR | --server URL) [--dry-run] [--json]\n",
  );
  expect(helpText(COMMANDS, ["serve", "--data", "D", "--help"])).toMatch(/--trust Public\|Private +Who may peer/);
});

test("the command of a local operation does not offer a server", () => {
  const local = Object.entries<AnyOperation>(OPERATIONS).filter(([, { localOnly }]) => localOnly === true);
  for (const [operation] of local) {
    const words = operation.replace(/-(start|status)$/, "").split("-");
    expect(Object.keys(COMMANDS)).toContain(words.join(" "));
    const help = helpText(COMMANDS, [...words, "--help"]);
    expect(help).toContain("[--data DIR]");
    expect(help).not.toMatch(/--server|--token-file/);
  }
  expect(parse("verify --server S")).toMatchObject({ input: { server: "S" } });
});
