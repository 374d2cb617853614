import { expect, test } from "vitest";
import { addressOfSite, isInSite, parseSite } from "../../contract/collections/site-address.ts";
import { addressProblem, siteWithdrawalAddress } from "../../model/takedowns/address-in-time.ts";
import { surt } from "../captures/surt.ts";
import { excludedPrefixes } from "../catalog/exclusion.ts";
import { hiddenCaptures, hidingOf } from "./hidden-captures.ts";

const HOSTS = ["town.example", "www.town.example", "town.example:8080", "town.example.org", "a.town.example"];
const PATHS =
  "/ /club /Club/ /club/a /club?x=1 /club2 /club-b/ /club.php /club.php?id=7 /club.php?id=7&p=2 /club.php?id=77 /chöre/a /a*b/";
const URLS = HOSTS.flatMap((host) => PATHS.split(" ").map((path) => `http://${host}${path}`));

test.each(["", ":8080", "/club/", "/club.php", "/club.php?id=7", "/chöre", "/a*b"])(
  "the withdrawal of town.example%s hides exactly that site",
  (rest) => {
    const site = parseSite(`town.example${rest}`).site!;
    const address = siteWithdrawalAddress(addressOfSite(site));
    expect(addressProblem({ address })).toBeUndefined();
    const { hides } = hidingOf(hiddenCaptures({ address }));
    const hidden = URLS.filter((url) => hides(surt(url), undefined));
    expect(hidden).toEqual(URLS.filter((url) => isInSite(site, url)));
    expect(hidden).not.toEqual([]);
    const [releasedPrefix = "none"] = excludedPrefixes(address);
    expect(hidden.filter((url) => !surt(url).startsWith(releasedPrefix))).toEqual([]);
  },
);

test("other prefixes still hide every address that begins alike", () => {
  expect(hidingOf(hiddenCaptures({ address: "town.example/club/*" })).hides("example,town)/club2", undefined)).toBe(
    true,
  );
});
