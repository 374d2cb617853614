import { expect, test } from "vitest";
import { choiceInputs, fieldsOf, sentChoices } from "./forms.ts";

test.for([
  [2 * 1024 ** 4, "2.2 TB"],
  [999_999, "1000 KB"],
  [0, "0 B"],
] as const)("an offer of %i bytes is shown as %s, and stays exact unless it is changed", ([space, text]) => {
  const fields = fieldsOf({ name: "heritage", space }, 60);
  expect(fields["space"]).toBe(text);
  expect(sentChoices(fields, space)).toMatchObject({ space });
  expect(sentChoices({ ...fields, space: "3 TB" }, space)).toMatchObject({ space: 3e12 });
});

test("consents are folded away and not given, unless the form has one", () => {
  const folded = /<details class="how">.*?<\/details>/s.exec(choiceInputs({}, "en").text)?.[0];
  expect(folded?.match(/type="checkbox"| checked/g)).toEqual(Array(5).fill('type="checkbox"'));
  expect(sentChoices({ space: "1 GB" })).toEqual(expect.objectContaining({ approveAll: false, consent: {} }));
  expect(choiceInputs({ deletions: "true" }, "en").text).toContain('<details class="how" open>');
});
