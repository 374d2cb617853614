/** Clocks, timers and randomness behave alike in the simulation and in Node. */
import { generateKeyPairSync, randomBytes, randomInt, randomUUID, sign, verify } from "node:crypto";
import { once } from "node:events";
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";

test("timers run in order with their arguments, after promises, and unless they are cleared", async () => {
  const ran: string[] = [];
  const note = (name: string) => ran.push(name);
  setTimeout(note, 5, "first");
  setTimeout(note, 5, "second");
  clearTimeout(setTimeout(note, 1, "cleared"));
  clearImmediate(setImmediate(note, "cleared"));
  void Promise.resolve("promise").then(note);
  await delay(20);
  expect(ran).toEqual(["promise", "first", "second"]);
});

test("refresh starts a timer that has run again, but not a cleared one", async () => {
  let runs = 0;
  const timer = setTimeout(() => runs++, 1);
  await delay(5);
  timer.refresh();
  await delay(5);
  clearTimeout(timer);
  timer.refresh();
  await delay(5);
  expect(runs).toBe(2);
});

test("an interval can clear itself", async () => {
  let runs = 0;
  const timer = setInterval(() => ++runs === 3 && clearInterval(timer), 1);
  await expect.poll(() => runs).toBe(3);
  await delay(10);
  expect(runs).toBe(3);
  await expect(expect.poll(() => runs, { timeout: 20 }).not.toBe(3)).rejects.toThrow();
});

test("all clocks advance while a deadline runs", async () => {
  const read = () => [Date.now(), Date.parse(new Date().toISOString()), performance.now(), process.uptime() * 1_000];
  const before = read();
  await delay(1);
  const deadline = AbortSignal.timeout(30);
  await once(deadline, "abort");
  expect(deadline.reason).toMatchObject({ name: "TimeoutError" });
  for (const [at, after] of read().entries()) expect(after - before[at]!).toBeGreaterThan(25);
  expect(new Date(0).toISOString()).toBe("1970-01-01T00:00:00.000Z");
});

test("an aborted wait names its cause", async () => {
  const aborted = { name: "AbortError", code: "ABORT_ERR" };
  await expect(nextTurn(0, { signal: AbortSignal.abort("why") })).rejects.toMatchObject({ ...aborted, cause: "why" });
  await expect(delay(60_000, 0, { signal: AbortSignal.timeout(1) })).rejects.toMatchObject(aborted);
});

test("a module loads within one turn of the event loop", async () => {
  const loaded = import(new URL("../core/links.ts?again", import.meta.url).href).then(() => "loaded");
  expect(await Promise.race([loaded, nextTurn("too late")])).toBe("loaded");
});

test("random values differ, and keys sign", () => {
  expect(randomUUID()).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  expect(new Set(randomBytes(100_000).subarray(50_000)).size).toBe(256);
  expect(new Set(Array.from({ length: 200 }, () => randomInt(3, 6)))).toEqual(new Set([3, 4, 5]));
  for (const generate of [
    () => generateKeyPairSync("ed25519"),
    () => generateKeyPairSync("ec", { namedCurve: "P-256" }),
  ]) {
    const [own, other, text] = [generate(), generate(), Buffer.from("fern")];
    const signature = sign(null, text, own.privateKey);
    expect([own, other].map(({ publicKey }) => verify(null, text, publicKey, signature))).toEqual([true, false]);
  }
});
