import { expect, test } from "vitest";
import type { SettingsView } from "../../../../archive/settings/settings.ts";
import { siteHandoverNotes } from "./handover-notes.ts";

const HOST = { collection: "web", host: "town.example" };

test.each([
  [{ title: "Town" }, {}, []],
  [{ title: "Town" }, { frequency: "weekly" }, ["site-care-ends"]],
  [{ path: "/choir/", title: "Choir" }, {}, []],
])("the handover of a site with %j and %j warns of %j", (note, care, codes) => {
  const list = (kind: string) => [{ ...HOST, ...(kind === "sites" ? note : care) }];
  const notes = siteHandoverNotes({ list } as unknown as SettingsView, "web");
  expect(notes.map(({ code }) => code)).toEqual(codes);
});
