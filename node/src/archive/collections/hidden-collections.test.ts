import { expect, test, vi } from "vitest";
import { CLOSED_RULES } from "../../contract/collections/collection-rules.ts";
import { FileEvents } from "../storage/file-events.ts";
import { HiddenCollections } from "./hidden-collections.ts";

const OPEN = { access: "Public" as const, embargoSeconds: 0, exclude: [] };
const WEB = { name: "web", ...OPEN };
const EXCLUDING = { exclude: ["example.org"] };

function hiddenWith(namesWithFiles: () => Promise<readonly string[]>, events = new FileEvents()): HiddenCollections {
  const lastRulesOf = (name: string) => (name === "staff" ? { ...OPEN, ...EXCLUDING } : undefined);
  return new HiddenCollections({ known: () => [WEB], namesWithFiles, lastRulesOf, nextChange: () => events.next });
}

test("collections that only the catalog has are closed, and keep their exclusions", async () => {
  const hidden = hiddenWith(async () => ["web", "trash.web", "withdrawn.mirror", "news", "staff"]);
  expect(await hidden.withKnown()).toMatchObject([
    WEB,
    { name: "news", ...CLOSED_RULES },
    { name: "staff", ...CLOSED_RULES, ...EXCLUDING },
  ]);
  expect(hidden.lastRulesOf("staff")).toEqual({ ...OPEN, ...EXCLUDING });
});

test("the catalog is read again only after a failure or a change, such as a restored file", async () => {
  const events = new FileEvents();
  const read = vi.fn().mockRejectedValueOnce(new Error("busy")).mockResolvedValueOnce([]).mockResolvedValue(["news"]);
  const { withKnown } = hiddenWith(read, events);
  await expect(withKnown()).rejects.toThrow("busy");
  expect([await withKnown(), await withKnown()]).toEqual([[WEB], [WEB]]);
  events.notify();
  expect(await withKnown()).toHaveLength(2);
});
