/** The identity key is exported in the browser and by a command, and gives an empty folder the same identity. */
import { readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readNodeKeys } from "../../../node/src/federation/identity/key-files.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const DEADLINE_MS = 120_000;
const PASSPHRASE = "correct horse battery";
const WARNING = "Export the identity key";

test(
  "an archive with custodians warns until its key is exported",
  async () => {
    const collections = [{ name: "news", access: "Private", custodians: ["ab".repeat(32)] }];
    await using dir = await tempDir("identity-export");
    const file = join(dir.path, "config.json");
    await writeFile(file, JSON.stringify({ collections }));
    await using node = await startTestNode({ args: ["--config", file] });
    const person = await logIn(node);
    const send = (passphrase: string, repeated: string) =>
      person.send("/identity", "/identity", { passphrase, repeated });
    expect([await send("short", "short"), await send(PASSPHRASE, `${PASSPHRASE}!`)]).toEqual([400, 400]);
    expect((await person.get("/state")).text).toContain(WARNING);
    expect(await send(PASSPHRASE, PASSPHRASE)).toBe(200);
    expect((await person.get("/state")).text).not.toContain(WARNING);
    expect((await person.get("/identity")).text).toContain("Last export");
    expect((await person.get("/changes")).text).toContain("Identity key exported");
  },
  DEADLINE_MS,
);

test(
  "an import restores the identity with its moves and its recovery key, and replaces no other",
  async () => {
    await using dir = await tempDir("identity-export");
    const at = (name: string) => join(dir.path, name);
    await writeFile(at("passphrase"), `${PASSPHRASE}\n`);
    const identity = (data: string, ...args: string[]) => runCommandInProcess("identity", ...args, "--data", at(data));
    const withFile = (data: string, verb: string) =>
      identity(data, verb, at("key.pem"), "--passphrase-file", at("passphrase"));
    await identity("lost", "protect", at("recovery.pem"));
    const { stdout: nodeId } = await identity("lost", "rotate");
    expect(await withFile("lost", "export")).toMatchObject({ exitCode: 0, stdout: nodeId });
    expect((await stat(at("key.pem"))).mode & 0o077).toBe(0);
    expect(await readFile(at("lost/changes.ndjson"), "utf8")).toContain(
      `"export-identity","subject":"${nodeId.trim()}"`,
    );
    expect((await withFile("lost", "export")).stderr).toContain("cannot be created");

    expect(await withFile("new", "import")).toMatchObject({ exitCode: 0, stdout: nodeId });
    const [before, after] = await Promise.all([readNodeKeys(at("lost/keys")), readNodeKeys(at("new/keys"))]);
    expect([after.moves.length, after.moves]).toEqual([1, before.moves]);
    expect(after.delegation.delegation.recovery_key_hash).toBe(before.delegation.delegation.recovery_key_hash ?? "");

    const other = await identity("other");
    expect((await withFile("other", "import")).stderr).toContain("already has the identity");
    expect((await identity("other")).stdout).toBe(other.stdout);
  },
  DEADLINE_MS,
);

test("a damaged identity key is reported, stops the next start, and is repaired from the export", {
  tags: "system",
}, async () => {
  await using dir = await tempDir("identity-export");
  const at = (name: string) => join(dir.path, name);
  const run = (...args: string[]) => runCommandInProcess(...args, "--data", at("data"));
  const withFile = (verb: string, file: string) => run("identity", verb, at(file), "--passphrase-file", at("words"));
  await writeFile(at("words"), PASSPHRASE);
  await run("identity");
  await withFile("export", "former.pem");
  const { stdout: nodeId } = await run("identity", "rotate");
  await withFile("export", "key.pem");
  await writeFile(at("recovery.pem"), (await runCommandInProcess("identity", "new-key")).stdout);
  expect(await run("identity", "protect", at("recovery.pem"))).toMatchObject({ exitCode: 0 });
  {
    await using node = await startTestNode({ dataDir: at("data") });
    const person = await logIn(node);
    const pem = await readFile(at("data/keys/identity.key"), "utf8");
    await writeFile(at("data/keys/identity.key"), pem.slice(0, 70) + (pem[70] === "B" ? "C" : "B") + pem.slice(71));
    await world.pass("70m");
    expect((await run("status", "--json")).stdout).toContain("key-damaged");
    expect(await run("verify")).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining(nodeId.trim()) as string,
    });
    expect((await withFile("export", "damaged.pem")).stderr).toContain("identity.key is damaged");
    const { text: page } = await person.get("/identity");
    expect(page).toContain("the key cannot be exported");
    expect(page).not.toContain("Download the encrypted key");
    expect(await person.send("/peers", "/identity", { passphrase: PASSPHRASE, repeated: PASSPHRASE })).toBe(409);
    expect((await person.get("/state")).text).toContain("identity.key is damaged");
  }
  await expect(startTestNode({ dataDir: at("data") })).rejects.toThrow("identity.key is damaged");
  expect((await withFile("import", "former.pem")).stderr).toContain("already has the identity");
  await writeFile(at("data/keys/sealing.keys"), "damaged");
  expect(await withFile("import", "key.pem")).toMatchObject({ exitCode: 0, stdout: nodeId });

  await using repaired = await startTestNode({ dataDir: at("data") });
  expect(await run("verify")).toMatchObject({ exitCode: 0 });
  await rm(at("data/keys"), { recursive: true });
  await world.pass("70m");
  expect((await run("status", "--json")).stdout).toContain("the keys are missing");
  await expect(stat(at("data/keys/identity.key"))).rejects.toThrow("ENOENT");
  expect(repaired.log()).not.toContain("had another node id");
  await repaired.stop();
  await using keyless = await startTestNode({ dataDir: at("data") });
  expect(keyless.log()).toContain("had another node id");
  expect((await run("status", "--json")).stdout).toContain("identity-replaced");
  await keyless.stop();
  await using restarted = await startTestNode({ dataDir: at("data") });
  expect((await run("status", "--json")).stdout).toContain("identity-replaced");
  expect((await run("decision", "list", "--json")).stdout).toContain(nodeId.trim());
  await restarted.stop();
  await rm(at("data/keys"), { recursive: true });
  await withFile("import", "key.pem");
  await using _imported = await startTestNode({ dataDir: at("data") });
  expect(await run("status", "--json")).toMatchObject({ stdout: expect.stringContaining(nodeId.trim()) as string });
  expect((await run("status", "--json")).stdout).not.toContain("identity-replaced");
});
