import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { RUNNING, SETTINGS, statusOf } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveImage } from "../effective.ts";
import { adopted, fleetValuesOf, isReturn, storedRecord, usedParts, withEarlyImage } from "./fleet-values.ts";

const NOW = "2026-11-24T00:00:00Z";
const valuesOf = (nodeVersion: string) => fleetValuesOf({ ...SETTINGS, nodeVersion });
const [ONE, TWO, THREE] = [valuesOf("1"), valuesOf("2"), valuesOf("3")];
const setsWith = (parts: object) => ({ archive: { ...RUNNING.statefulSet!, ...parts }, browser: undefined });
const HAS_ONE = archiveNode({ status: { rollout: { state: "Current", values: JSON.stringify(ONE) } } });

test.each(["registry:5000/node:0.9", `registry:5000/node@sha256:${"ab".repeat(32)}`])(
  "an archive of an earlier release keeps the image %s, and has no defaults yet",
  (image) => {
    const target = { ...TWO, nodeDigest: "sha256:cd", defaults: { resources: {} } };
    for (const object of [archiveNode(), HAS_ONE]) {
      const { values } = storedRecord(object, setsWith({ image }), target, NOW);
      expect([effectiveImage({}, values).image, values.defaults]).toEqual([image, {}]);
    }
  },
);

test("the status has the values while the StatefulSet is gone, and the StatefulSet corrects the status", () => {
  expect(storedRecord(HAS_ONE, { archive: undefined, browser: undefined }, TWO, NOW).values).toEqual(ONE);
  const sets = setsWith({ valuesHash: documentDigest(TWO) });
  expect(storedRecord(HAS_ONE, sets, TWO, NOW)).toMatchObject({ values: TWO, verification: { state: "Updating" } });
  expect(storedRecord(archiveNode(), sets, TWO, NOW)).toEqual({ values: TWO });
});

test("a return is to the last values that passed, and going forward again is none", () => {
  const twice = adopted(adopted({ values: ONE }, TWO, NOW), THREE, NOW);
  expect([isReturn(twice, ONE), isReturn(twice, TWO)]).toEqual([true, false]);
  expect(isReturn(adopted(twice, ONE, NOW), THREE)).toBe(false);
});

test("a pinned archive does not use the default image, and is not downgraded when its pin is removed", () => {
  expect(usedParts({ version: "2" }, ONE, false)).toEqual(usedParts({ version: "2" }, THREE, false));
  const sets = setsWith({ image: effectiveImage({}, TWO).image });
  expect(withEarlyImage({ values: ONE }, {}, sets, TWO).values.nodeVersion).toBe("2");
});

test("an archive that has lost its status keeps its image, and does not lose its backups", () => {
  const target = { ...TWO, defaults: { backup: { destinationRef: { name: "backups" } } } };
  const sets = setsWith({ image: effectiveImage({}, ONE).image, valuesHash: "other" });
  const { values } = storedRecord(archiveNode(), sets, target, NOW);
  expect([values.nodeVersion, values.defaults]).toEqual(["1", target.defaults]);
});

test("the first turn after an earlier release is a verification, although its status was not written", () => {
  const record = storedRecord(
    archiveNode({ status: statusOf() }),
    setsWith({ valuesHash: documentDigest(TWO) }),
    TWO,
    NOW,
  );
  expect(record).toMatchObject({
    values: TWO,
    verification: { state: "Updating" },
    previous: expect.anything() as unknown,
  });
});

test.each(["", "first"])(
  "a further release of the operator alone is no return, after the template '%s'",
  (template) => {
    const record = adopted({ values: { ...ONE, template } }, { ...ONE, template: "second" }, NOW);
    const third = { ...ONE, template: "third" };
    expect([isReturn(record, third), isReturn(record, { ...ONE, template })]).toEqual([false, true]);
    // Without previous values, it would have no waiting time.
    expect(adopted(record, third, NOW).previous).toBeDefined();
  },
);

test("the previous image is a return with the previous or the present defaults, and not with new ones", () => {
  const limit = (memory: string) => ({ defaults: { resources: { limits: { memory } } }, template: "second" });
  const record = adopted({ values: { ...ONE, ...limit("1Gi"), template: "first" } }, { ...TWO, ...limit("2Gi") }, NOW);
  const returns = ["1Gi", "2Gi", "3Gi"].map((memory) => isReturn(record, { ...ONE, ...limit(memory) }));
  expect(returns).toEqual([true, true, false]);
});
