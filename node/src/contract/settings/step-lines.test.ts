import { expect, test } from "vitest";
import { readSteps, stepLines } from "./step-lines.ts";

const SEED = { url: "https://a.example/" };

test("steps survive being written as lines", () => {
  const steps = [
    { ...SEED, do: [{ click: 'a[title="x into y"], b' }, { type: '" into \\\n', into: "#q" }] },
    { url: "https://b.example/#/x", do: [{ type: "", into: "p input" }, { wait: ".hit" }] },
  ];
  expect(readSteps(stepLines(steps), [])).toEqual(steps);
});

test("steps without a prefix apply to the only seed", () => {
  expect(readSteps(["", " Click #a\r"], [SEED])).toEqual([{ ...SEED, do: [{ click: "#a" }] }]);
  expect(readSteps(["click #a"], [SEED, SEED])).toEqual({
    problem: expect.stringContaining("several start URLs") as string,
  });
});

test.each(["click", "press #a", "type ferns into #q", 'type "\\x" into #q', "on"])("%s is refused", (line) => {
  expect(readSteps(["", line], [SEED])).toEqual({ problem: expect.stringContaining("line 2 of the steps") as string });
});
