/** The literals are what operators have written. They must stay readable, so do not adapt them to a new wording. */
import { expect, test } from "vitest";
import { failoverRemedy, machineRemedy } from "../machines.ts";
import * as phrases from "./phrases.ts";

test.each([
  [
    phrases.blamesStorage,
    phrases.VOLUME_UNBOUND,
    "waits for its volume, which is not bound; see the StorageReady condition",
  ],
  [phrases.awaitsFailover, failoverRemedy("m"), "check machine m, and wait for the failover, which needs no taint"],
  [phrases.advisesRevert, phrases.REVERT, "it has a new spec; correct or revert the last change"],
  [phrases.namesVariable, phrases.variableField("A"), "spec.podTemplate.env[A]"],
  [
    phrases.lacksContainerConfig,
    phrases.waitingText("CreateContainerConfigError", "x"),
    "CreateContainerConfigError: x",
  ],
])("a phrase is recognised as it is written now, and as it was: %#", (reads, written, earlier) => {
  expect([written, earlier, machineRemedy("m")].map((text) => reads(text))).toEqual([true, true, false]);
});

test("the names of machines and archives are read back", () => {
  for (const text of [phrases.onDownMachine("m-1.a"), "pod a-0 is on machine m-1.a, which is down or cut off"])
    expect(phrases.downMachinesIn(text)).toEqual(["m-1.a"]);
  expect(phrases.downMachinesIn(machineRemedy("m"))).toEqual([]);
  for (const text of [phrases.archiveNamed("a-1"), "ArchiveNode a-1 has not loaded the trust document yet"])
    expect(phrases.archiveNamedIn(text)).toBe("a-1");
});

test("the problems of a message are read back, although their texts have semicolons", () => {
  const text = "volume-low in pod a-0: it is full; free space";
  const message = phrases.problemsMessage([
    phrases.problemText("volume-low", "a-0", "it is full; free space"),
    "file-damaged",
  ]);
  expect(message).toBe(`${text}; file-damaged; the archive's page /state has details`);
  expect(phrases.problemsListedIn(message)).toEqual([
    { code: "volume-low", text },
    { code: "file-damaged", text: "file-damaged" },
  ]);
});

test("a step that is put first is read first", () => {
  expect(phrases.stepsIn(phrases.withFirstStep("it crashes; raise the limit", phrases.REVERT))).toEqual({
    fact: "it crashes",
    steps: "correct or revert the last change; raise the limit",
  });
  expect(phrases.stepsIn("it crashes; it has a new spec")).toBeUndefined();
});
