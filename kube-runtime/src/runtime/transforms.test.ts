/** Cached objects keep their meaning, lose unused fields, and share repeated values. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { KubeObject } from "../client/objects.ts";
import { SharedParts, withoutUnusedFields } from "./transforms.ts";

function child(name: string, owner: string, extra: object = {}): KubeObject & { readonly spec: object } {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      name,
      namespace: "n",
      labels: { app: "archive-node", node: owner },
      ownerReferences: [{ apiVersion: "v1", kind: "Owner", name: owner, uid: `uid-of-${owner}` }],
      ...extra,
    },
    spec: { ports: [{ port: 80 }] },
  };
}

test("unused fields are dropped and nothing else", () => {
  const annotations = { mine: "1", "kubectl.kubernetes.io/last-applied-configuration": "{}" };
  const object = child("a", "alpha", { managedFields: [{ manager: "m" }], annotations });
  expect(withoutUnusedFields(object)).toEqual(child("a", "alpha", { annotations: { mine: "1" } }));
  expect(object.metadata.managedFields).toHaveLength(1);
});

test("children of one owner share labels and owner references, those of another do not", () => {
  const { transform } = new SharedParts(1_000);
  const [a, b, other] = [child("a", "alpha"), child("b", "alpha"), child("c", "beta")].map(transform);
  expect(b?.metadata.labels).toBe(a?.metadata.labels);
  expect(b?.metadata.ownerReferences).toBe(a?.metadata.ownerReferences);
  expect(other?.metadata.labels).not.toBe(a?.metadata.labels);
  expect(other).toEqual(child("c", "beta"));
});

test("objects of different owners share the equal parts of their spec", () => {
  const { transform } = new SharedParts(1_000);
  const [a, b] = ["alpha", "beta"].map((owner) =>
    transform({ ...child(owner, owner), spec: { selector: { owner }, ports: [{ name: "web", port: 80 }] } }),
  );
  expect(b?.spec.ports).toBe(a?.spec.ports);
  expect(b?.spec.selector).toEqual({ owner: "beta" });
});

test("sharing never changes an object, even when all values collide", async () => {
  const similar = fc.constantFrom<unknown>([], {}, ["1"], [1], { 0: 1 }, { a: null }, { b: null }, "null");
  const specs = fc.array(fc.oneof(fc.jsonValue(), similar, fc.array(similar)), { maxLength: 40 });
  await fc.assert(
    fc.property(specs, fc.constantFrom(1, 2, 1_000), (values, size) => {
      const { transform } = new SharedParts(size);
      for (const spec of values) {
        const text = JSON.stringify({ ...child("a", "alpha"), spec });
        expect(JSON.stringify(transform(JSON.parse(text)))).toBe(text);
      }
    }),
  );
});

test("a member named __proto__ stays an ordinary member", () => {
  const text = '{"apiVersion":"v1","kind":"K","metadata":{"name":"a"},"spec":{"__proto__":{"a":1}}}';
  expect(JSON.stringify(new SharedParts(10).transform(JSON.parse(text)))).toBe(text);
});
