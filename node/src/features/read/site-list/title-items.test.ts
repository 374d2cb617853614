import { expect, test } from "vitest";
import { shortTitles } from "./title-items.ts";

test("only an ending that several titles have is left out", () => {
  const titles = ["News | Town", "Fees - 2020 | Town", "Jobs | Town", "Town", "Maps - North", ""];
  expect(shortTitles(titles)).toEqual(["News", "Fees - 2020", "Jobs", "Town", "Maps - North", ""]);
});
