/**
 * `npm start` as a user runs it: interrupted, twice at once, and again with its ports taken.
 *
 * @module-tag system
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { COLLECTIONS } from "../../../demo/samples/sites.mjs";
import { callRunningNode } from "../../../node/src/start/control/control-client.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SCRIPT = join(import.meta.dirname, "../../../demo/local/start.mjs");
const WAIT = { deadlineMs: 240_000 };
const RUNNING = "Ctrl-C stops them";

function start(folder: string) {
  const child = spawn(process.execPath, [SCRIPT, "--data", folder]);
  const closed = once(child, "close");
  let printed = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (printed += String(chunk)));
  const end = async (signal: NodeJS.Signals) => {
    child.kill(signal);
    await closed;
    return child.exitCode;
  };
  const prints = async (text: string) => {
    await Promise.race([closed, waitUntil(text, () => printed.includes(text), WAIT).catch(() => undefined)]);
    expect(printed).toContain(text);
    return printed;
  };
  return { end, prints, [Symbol.asyncDispose]: async () => void (await end("SIGTERM")) };
}

const loginLinks = (printed: string) => (printed.match(/http\S+\/login\S+/g) ?? []).map((link) => new URL(link));

test("npm start finishes an interrupted start, stops cleanly, and keeps changes on other ports", async () => {
  await using temporary = await tempDir("start");
  const folder = join(temporary.path, "my archives");
  await using killed = start(folder);
  await killed.prints("ok fill");
  await killed.end("SIGKILL");

  await using first = start(folder);
  const links = loginLinks(await first.prints(RUNNING));
  const found = /\d+ pages in 3 collections/.exec(await first.prints("3 collections"))?.[0];
  expect(links).toHaveLength(3);
  const [library, , museum] = links.map(({ origin }) => origin);
  const copy = /A copy +(\S+)/.exec(await first.prints(`${library}/_group?name=ferndale`))?.[1];
  expect(copy).toContain(`${museum}/town-`);
  const mirrored = await fetch(`${copy}2021id_/https://council.example/`);
  expect(await mirrored.text()).toContain("Mill Bridge is closed");
  for (const { host } of COLLECTIONS.town.sites) {
    const thumbnail = `${library}/_thumbnails/town/20250809090000?url=https://${host}/`;
    await expect.poll(async () => (await (await fetch(thumbnail)).blob()).type).toBe("image/jpeg");
  }
  const group = async () => (await callRunningNode(join(folder, "museum"), "group-list", {}))?.result[0];
  await expect
    .poll(async () => (await group())?.collections.map(({ isAtRisk }) => isAtRisk), { timeout: WAIT.deadlineMs })
    .toEqual([false, false, false]);
  for (const name of ["library", "university", "museum"]) {
    const { problems } = (await callRunningNode(join(folder, name), "status", {}))?.result ?? {};
    // That one depends on the machine.
    expect(
      problems?.filter(({ code }) => code !== "volume-low"),
      name,
    ).toEqual([]);
  }
  const about = `${library}/_about?collection=town&time=20250809090000&url=https://council.example/`;
  expect(await (await fetch(about)).text()).toMatch(/Museum.* held this same content since/);
  await using concurrent = start(folder);
  await concurrent.prints("npm start is running already");

  await callRunningNode(join(folder, "library"), "appearance-set", { fields: { name: "Renamed" } });
  const ports = new Set(links.map(({ port }) => port));
  for (const name of ["library", "museum"])
    for (const { endpoint } of (await callRunningNode(join(folder, name), "peer-list", {}))?.result ?? [])
      ports.add(new URL(endpoint ?? "").port);
  expect(ports.size).toBe(6);
  expect(await first.end("SIGINT")).toBe(130);
  await using others = new AsyncDisposableStack();
  for (const port of ports)
    await once(others.use(createServer((socket) => socket.destroy())).listen(Number(port), "127.0.0.1"), "listening");

  await using second = start(folder);
  const printed = await second.prints(RUNNING);
  expect(printed).toContain(found);
  expect(printed).not.toContain("no answer");
  const home = await fetch(new URL("/", loginLinks(printed)[0]), { headers: { accept: "text/html" } });
  expect(await home.text()).toContain("Renamed");
});
