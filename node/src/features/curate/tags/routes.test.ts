import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { withReader } from "../../../../../test/testkit/components/readers.ts";
import { editsInMemory } from "../../../../../test/testkit/components/settings-in-memory.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import { ANONYMOUS } from "../../../archive/caller.ts";
import { Tags } from "../../../archive/edits/tags.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createApp } from "../../../web/app.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { addShownNames } from "../../../web/requests/shown-names.ts";
import type { Services } from "../../services.ts";
import { tagPageRoutes } from "./routes.ts";

const SHOWN = "http://example.org/fern";
const HIDDEN = "http://example.org/people/ann";

test("tags name and count only pages and files that the collection shows", async () => {
  const edits = editsInMemory();
  const tags = new Tags(edits);
  await tags.set("web", { url: SHOWN }, ["plants"], "Ada");
  await tags.set("web", { url: HIDDEN }, ["plants", "people"], "Ada");
  await tags.set("web", { file: "f".repeat(64) }, ["withdrawn"], "Ada");
  const app = createApp({
    logger: createLogger("error", "test"),
    metrics: createHttpMetrics(new Registry()),
    listener: "web",
    idleMs: 10_000,
  });
  addShownNames(
    app,
    () => ANONYMOUS,
    () => (name) => (name === "web" ? "Ferns" : name),
  );
  const services = {
    tags,
    collections: { totals: async () => new Map() },
    collectionList: {
      descriptionOf: () => ({ title: "Ferns", text: "", contact: "", language: "" }),
      images: { hashOf: () => undefined },
    },
    blobs: { blob: async () => undefined },
    captureLists: { shownOf: async () => new Set([SHOWN]) },
  };
  await app.register(
    tagPageRoutes,
    withReader({
      access: new AccessPolicy([{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]),
      callerOf: () => ANONYMOUS,
      services,
    }) as unknown as Services,
  );
  const page = (await app.inject("/tags?collection=web&tag=plants")).body;
  expect(page).toContain("plants: 1 page or file");
  expect(page).toMatch(/<h1><span>Ferns<.*aria-current="page">Tags</s);
  expect(page).toContain(SHOWN);
  expect(page).not.toContain(HIDDEN);
  expect(page).not.toMatch(/tag=(people|withdrawn)/);
  await app.close();
});
