import { describe, expect, it } from "vitest";
import { dateProblemText, parseBounds, parseDate, parsePeriod, writtenDate } from "./date-input.ts";

describe("a typed date", () => {
  it.each([
    ["2014", ["2014", " “2014” ", "２０１４", "20149999999999"]],
    ["201403", ["201403", "2014-3", "2014/03", "3/2014", "03.2014", "March 2014", "Mär. 2014", "2014 mar"]],
    ["20140101", ["2014-1-1", "2014/01/01", "1.1.2014", "1/1/2014", "1 Jan 2014", "20140101", "2014–01–01"]],
    ["20140305", ["5.3.2014", "5. 3. 2014", "5. März 2014", "March 5th, 2014", "05-Mar-2014", "Wed, 5 Mar 2014"]],
    ["20140531", ["31/5/2014", "5/31/2014", "31-05-2014", "2014.05.31.", "31st of May 2014"]],
    ["20120229", ["29.2.2012"]],
    ["201403051430", ["2014-03-05 14:30", "5.3.2014, 14:30 Uhr", "Mar 5, 2014 2:30 PM", "2014-03-05T15:30+01:00"]],
    ["201403050005", ["2014-3-5 12:05 am"]],
    ["20140305143000", ["20140305T143000Z", "2014-03-05T14:30:00.123Z", "Wed, 05 Mar 2014 14:30:00 GMT"]],
    ["20131231230000", ["2014-01-01T01:00:00+02:00", "2014-01-01T01:00:00 02:00", "2014-01-01 00:00:00 CET"]],
    ["20140101000000", ["20140101000000", "20140000000000", "20140100000000", "2013-12-31T19:00:00-0500"]],
  ])("is read as %s", (digits, spellings) => {
    for (const typed of [...spellings, writtenDate(digits)]) {
      expect(parseDate(typed), typed).toEqual({ from: digits, to: digits });
    }
  });

  it("keeps the length of an hour in another zone", () => {
    expect(parseDate("2014-03-05T12+05:30")).toEqual({ from: "201403050630", to: "201403050729" });
  });

  it.each([
    ["201435", "no month 35"],
    ["2014-13-01", "no month 13"],
    ["5.31.2014", "no month 31"],
    ["31052014", "no month 20"],
    ["2014-02-29", "no day 29 in 2014-02"],
    ["2014-04-0", "no day 0 in 2014-04"],
    ["1/2/2014", "2014-02-01 or 2014-01-02"],
    ["01-02-2014", "2014-02-01 or 2014-01-02"],
    ["1.2.14", "four digits"],
    ["1 Feb 14", "four digits"],
    ["2014115", "several dates"],
    ["140101", "several dates"],
    ["1400112000", "several dates"],
    ["2014-01-01 25:00", "time of day"],
    ["2014-01-01 13:00 pm", "time of day"],
    ["2014-01-01 12:00 IST", "time zone"],
    ["2014-01 12:00", "not a date"],
    ["1 Jan Feb 2014", "not a date"],
    ["yesterday", "not a date"],
    ["", "not a date"],
    ["1".repeat(100_000), "not a date"],
  ])("is refused with its cause (%#)", (typed, cause) => {
    const date = parseDate(typed);
    expect("cause" in date && dateProblemText(date)).toContain(cause);
  });
});

describe("a typed period", () => {
  it.each([
    ["2010-2014", { from: "2010", to: "2014" }],
    ["2010–2014", { from: "2010", to: "2014" }],
    ["2014-3..2014-5", { from: "201403", to: "201405" }],
    ["1 Jan 2014 to 5.3.2014", { from: "20140101", to: "20140305" }],
    ["2014-05", { from: "201405", to: "201405" }],
    ["2014-2010", { cause: "order" }],
    ["2014..201435", { cause: "month", month: 35 }],
  ])("%s", (typed, period) => expect(parsePeriod(typed)).toEqual(period));

  it("has open ends, and names the end that is wrong", () => {
    expect(parseBounds({ from: " ", to: "2014-1-2" })).toEqual({ to: "20140102" });
    expect(parseBounds({ from: "2014-5", to: "2014" })).toEqual({ from: "201405", to: "2014" });
    expect(parseBounds({ from: "2015", to: "2014" })).toEqual({ cause: "order", bound: "to" });
    expect(parseBounds({ from: "x" })).toEqual({ cause: "format", bound: "from" });
  });
});
