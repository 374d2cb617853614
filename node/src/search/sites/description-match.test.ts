import { expect, test } from "vitest";
import { descriptionScorer } from "./description-match.ts";

const NOTE = {
  ...{ collection: "web", host: "www.xn--mnster-3ya.example", path: "/club/", title: "St. Mary's Choir" },
  ...{
    description: "Concerts in the\nHauptstraße. 市民合唱団",
    creator: "Zoë Arthur",
    subjects: ["Sacred music", "Youth"],
  },
};

test.each([
  [3, ["CHOIR", "mary's choir", "title:choir", "choir -rowing", "rowing OR choir", "choir site:münster.example"]],
  [1, ["concert", "hauptstrasse", "zoe youth", '"sacred music"', "art*", "合唱", "https://www.münster.example/club/"]],
  [
    0,
    [
      "art",
      '"concert"',
      '"music youth"',
      "title:youth",
      "choir rowing",
      "choir NOT (youth AND zoe)",
      "choir site:ample",
    ],
  ],
  [undefined, ["choir type:pdf", "choir year:2020", "site:example"]],
])("a description has the score %s for %j", (score, queries) => {
  expect(queries.map((q) => descriptionScorer(q)?.(NOTE))).toEqual(queries.map(() => score));
});
