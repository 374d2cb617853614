/**
 * Imported access rules show the same captures as pywb does, and never more, whatever is wrong with them.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { surt } from "../../node/src/archive/captures/surt.ts";
import { isVisible, scopeOf } from "../../node/src/archive/catalog/access.ts";
import { releasedRules } from "../../node/src/contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../node/src/contract/settings/collections.ts";
import { parseAccessFile } from "../../node/src/features/collect/pywb-import/access-file.ts";
import { translateAccess } from "../../node/src/features/collect/pywb-import/access-rules.ts";
import { timestampOf } from "../../node/src/model/captures/timestamp.ts";
import { randomFrom, testSeed } from "../testkit/seeded-random.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";

const FIXTURES = process.env["ARCHIVE_FIXTURES"] ?? join(import.meta.dirname, "../../../shared/fixtures");
const THEIR_FOLDER = join(FIXTURES, "pywb", "access");
const DAY_MS = 86_400_000;
/** Imported ages are rounded to days. With the real clock, a capture would fall into that margin on some days. */
const NOW = new Date("2027-01-01T02:00:00Z");

/** A capture for which pywb fails is not shown. */
const PEER = `
import contextlib, datetime, io, json, sys
from pywb.utils.canonicalize import canonicalize
from pywb.warcserver import access_checker
from pywb.warcserver.access_checker import AccessChecker
class FixedClock(datetime.datetime):
    @classmethod
    def now(cls, tz=None):
        return cls.fromtimestamp(${NOW.getTime() / 1_000}, tz)
access_checker.datetime = FixedClock
def shown(checker, row, user):
    try:
        return any(one["access"] == "allow" for one in checker.wrap_iter([row], user))
    except Exception:
        return False
answers = []
with contextlib.redirect_stdout(io.StringIO()):
    for case in json.load(open(sys.argv[1])):
        checker = AccessChecker(case["paths"], case["defaultAccess"], case.get("embargo"))
        rows = [dict(capture, urlkey=canonicalize(capture["url"])) for capture in case["captures"]]
        answers.append([f"{row['url']} {row['timestamp']}" for row in rows if shown(checker, row, case.get("user"))])
json.dump(answers, sys.stdout)
`;

interface Case {
  readonly files: readonly string[];
  readonly defaultAccess: string;
  readonly embargo?: object | undefined;
  readonly user?: string | undefined;
  readonly captures: readonly { readonly url: string; readonly timestamp: string }[];
}

const ago = (days: number) => timestampOf(new Date(NOW.getTime() - days * DAY_MS));
/** Both sides of each date in the rules. */
const TIMES = ["20140125120000", "20140126235958", "20140126235959", "20140127000000", "20140128120000"].concat(
  ["20141231235959", "20150101000000"],
  [10, 100, 450, 700].map(ago),
);
const EMBARGOES = [
  undefined,
  { newer: { days: 30 } },
  { newer: { years: 12 } },
  { older: { years: 1, months: 6 } },
  { before: "20140126" },
  { after: 2014, access: "block" },
];
const CONDITIONS = [{ before: "20140126" }, { after: "20140126" }, { before: "2014" }, { newer: { years: 1 } }].concat([
  { older: { months: 2, weeks: 1 } },
] as never);
const KEYS = [
  ...["com,", "com,example", "com,example,", "com,example)", "com,example)/", "com,example)/###"],
  ...["/a", "/a###", "/a/", "/a/b", "/a/b###", "/ab", "/a?", "/a?x=1", "/a?x=1###", "/a*b"].map(
    (path) => `com,example)${path}`,
  ),
  ...["com,example,sub)/", "com,example:8080)/", "org,", "org,library)/staff", "org,library)/%c3%a4", "dns:"],
];
const URLS = [
  ...["", "a", "a/", "a/b", "a/bc", "ab", "a?x=1", "a?y=2&x=1", "A/B/c", "a*bc"].map(
    (path) => `https://www.example.com/${path}`,
  ),
  ...["sub.example.com/a", "example.com:8080/a", "examples.com/", "other.community/", "zoo.net/"].map(
    (url) => `http://${url}`,
  ),
  ...["http://library.org/staff/x", "http://library.org/ä", "dns:example.com"],
];

function translated({ files, defaultAccess, embargo, user }: Case): CollectionConfig {
  const parsed = files.map((text, at) => parseAccessFile(`${at}.aclj`, Buffer.from(text)));
  const result = translateAccess({ files: parsed, defaultAccess, embargo }, user);
  if ("unreadable" in result) throw new Error(result.unreadable.text);
  const visibilityRules = [...result.visibilityRules];
  return { name: "web", access: "Public", embargoSeconds: result.embargoDays * 86_400, exclude: [], visibilityRules };
}

function shownBy(collection: CollectionConfig, { captures }: Case): readonly string[] {
  const scope = scopeOf(collection, NOW);
  const shown = captures.filter(({ url, timestamp }) => isVisible(scope, { urlkey: surt(url), timestamp }));
  return shown.map(({ url, timestamp }) => `${url} ${timestamp}`);
}

const peer = await pythonEnv(PYTHON_PINS.pywb).catch(() => undefined);

async function shownByPywb(cases: readonly Case[]): Promise<readonly (readonly string[])[]> {
  await using folder = await tempDir("pywb-access");
  const written = [];
  for (const [index, one] of cases.entries()) {
    const paths = one.files.map((_text, at) => join(folder.path, `${index}-${at}.aclj`));
    for (const [at, path] of paths.entries()) await writeFile(path, one.files[at] ?? "");
    written.push({ ...one, paths });
  }
  const file = join(folder.path, "cases.json");
  await writeFile(file, JSON.stringify(written));
  const { stdout } = await promisify(execFile)(peer?.python ?? "", ["-c", PEER, file], { maxBuffer: 2 ** 28 });
  return JSON.parse(stdout) as string[][];
}

/** @param isExact - otherwise the import may hide more */
async function compare(cases: readonly Case[], isExact: boolean): Promise<void> {
  const theirs = await shownByPywb(cases);
  let shown = 0;
  for (const [at, one] of cases.entries()) {
    const collection = translated(one);
    const where = JSON.stringify({ ...one, captures: undefined, collection }, null, 1);
    const ours = shownBy(collection, one);
    const notIn =
      (others: readonly string[] = []) =>
      (capture: string) =>
        !others.includes(capture);
    expect(ours.filter(notIn(theirs[at])), `shown only here: ${where}`).toEqual([]);
    expect(shownBy(releasedRules(collection), one).filter(notIn(ours)), `shown by earlier releases: ${where}`).toEqual(
      [],
    );
    if (isExact) expect(theirs[at]?.filter(notIn(ours)), `shown only by pywb: ${where}`).toEqual([]);
    shown += ours.length;
  }
  const all = cases.flatMap(({ captures }) => captures).length;
  expect(shown / all).toBeGreaterThan(0.1);
  expect(shown / all).toBeLessThan(0.9);
}

const capturesOf = (urls: readonly string[]) => urls.flatMap((url) => TIMES.map((timestamp) => ({ url, timestamp })));
const sorted = (lines: readonly string[]) => lines.toSorted().reverse();
const fileOf = (lines: readonly string[]) => `${lines.join("\n")}\n`;

function generator(seed: number) {
  const random = randomFrom(seed);
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)] as T;
  const line = (key: string, user?: string) => {
    const access = pick(["allow", "allow", "allow_ignore_embargo", "block", "exclude"]);
    return `${key} - ${JSON.stringify({ access, user, ...(random() < 0.3 && pick(CONDITIONS)) })}`;
  };
  // pywb can miss the second rule of a key without a comma.
  const ofUser = (key: string) => (random() < 0.05 && key.includes(",") ? [line(key, "staff")] : []);
  const lines = () => KEYS.flatMap((key) => [...(random() < 0.3 ? [line(key)] : []), ...ofUser(key)]);
  const caseOf = (files: readonly string[]): Case => ({
    files,
    defaultAccess: pick(["allow", "block", "exclude"]),
    embargo: pick(EMBARGOES),
    captures: capturesOf(URLS),
  });
  return { random, pick, line, lines, caseOf };
}

function urlsNear(text: string): readonly string[] {
  return [...text.matchAll(/^([a-z,]+)(?:\)(\S*))? /gm)].flatMap(([, host = "", path = "/"]) => {
    const url = `http://${host.replace(/,$/, ",any").split(",").reverse().join(".")}${path.replace("###", "")}`;
    return [url, `${url}x`, `${url}/below`];
  });
}

const samples = await readdir(THEIR_FOLDER).catch(() => []);
const COUNT = Number(process.env["ARCHIVE_TEST_CASES"] ?? 60);

describe.skipIf(peer === undefined)("imported rules and pywb (needs PyPI)", () => {
  test.skipIf(samples.length === 0)("pywb's fixtures decide alike, also for its users", async () => {
    const texts = await Promise.all(samples.map((name) => readFile(join(THEIR_FOLDER, name), "utf8")));
    const cases = texts.flatMap((text, index) => {
      // One rule is out of order. pywb misses it and shows the page, which the import hides.
      const urls = urlsNear(text).filter((url) => !url.includes("example.org/?example=1"));
      const captures = capturesOf([...new Set([...urls, "http://elsewhere.test/"])]);
      const users = [undefined, ...new Set([...text.matchAll(/"user": "(\w+)"/g)].map(([, user]) => user))];
      return users.flatMap((user, at) =>
        ["allow", "block"].flatMap((defaultAccess) =>
          [undefined, EMBARGOES[1 + ((index + at) % 5)]].map((embargo) => ({
            files: [text],
            defaultAccess,
            embargo,
            user,
            captures,
          })),
        ),
      );
    });
    await compare(cases, true);
  });

  test("generated rules in two files decide alike", async () => {
    const { random, lines, caseOf } = generator(testSeed());
    const cases = Array.from({ length: COUNT }, () => {
      const { true: one = [], false: other = [] } = Object.groupBy(lines(), () => String(random() < 0.5));
      return { ...caseOf([fileOf(sorted(one)), fileOf(sorted(other))]), user: random() < 0.2 ? "staff" : undefined };
    });
    await compare(cases, true);
  });

  test("damaged, repeated, unsorted and misspelt rules never show more", async () => {
    const { random, pick, line, lines, caseOf } = generator(testSeed());
    const odd = [
      "*,",
      "*,",
      "*",
      "com",
      "com,example,www)/",
      "com,example)/A",
      "example.com/a",
      "http://example.com/",
      ...KEYS.slice(0, 9),
    ];
    const damages = [
      (text: string) => text.slice(0, -1),
      (text: string) => text.replace(/"allow|"block/, '"alow'),
      (text: string) => text.replace("}", ',"before":2014}'),
      (text: string) => text.replace(/}$/, ',"newer":{"year":1}}'),
      (text: string) => text.replace(" - ", " "),
      (text: string) => `\t${text}`,
      (text: string) => `# ${text}`,
      (text: string) => `\n${text}`,
    ];
    const cases = Array.from({ length: COUNT }, () => {
      const all = sorted([...lines(), line(pick(odd)), line(pick(odd)), line("dns:", "staff")]).map((text) =>
        random() < 0.1 ? pick(damages)(text) : text,
      );
      if (random() < 0.5)
        all.splice(Math.floor(random() * all.length), 0, ...all.splice(Math.floor(random() * all.length), 1));
      return caseOf([pick([fileOf(all), fileOf(all).replaceAll("\n", "\r\n"), `\ufeff${fileOf(all)}`])]);
    });
    await compare(cases, false);
  });
});
