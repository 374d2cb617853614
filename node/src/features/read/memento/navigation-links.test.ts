import { expect, test } from "vitest";
import type { ViewReader } from "../../../archive/reader.ts";
import { CodedError } from "../../../contract/coded-error.ts";
import { navigationLinks } from "./navigation-links.ts";

test("an archive that refuses a list costs a TimeGate only its links", async () => {
  const listAll = async () => {
    throw new CodedError("REFUSED", {}, "the archive refuses the request");
  };
  const view = { name: "memento", audience: "public", listAll } as unknown as ViewReader;
  const chosen = { url: "https://club.example/", timestamp: "20200101000000" };
  expect(await navigationLinks(view, chosen, "", new AbortController().signal)).toEqual([]);
});
