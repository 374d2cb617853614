/** MediaWiki with its default skin: a main page, 104 articles with three versions each, and six categories. */
import { appendFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { Application } from "./application.ts";
import { type Article, articles } from "./articles.ts";
import { phpAt } from "./php.ts";

const CATEGORY_NAMESPACE = 14;
/** The feed that every page names redirects to this address. */
const FEED = "/api.php?hidebots=1&urlversion=1&days=7&limit=50&action=feedrecentchanges&feedformat=atom";

const settings = (folder: string) => `
$wgPingback = false;
$wgUseInstantCommons = false;
$wgEnableEmail = false;
$wgJobRunRate = 0;
$wgCacheDirectory = '${folder}/cache';
$wgDebugLogGroups = [];
$wgDBerrorLog = false;
`;

function pageXml(title: string, date: string, texts: readonly string[]): string {
  const revisions = texts.map((text, day) => {
    const time = new Date(Date.parse(date) + day * 86_400_000).toISOString().replace(".000", "");
    const author = `<contributor><username>Editor${day}</username></contributor>`;
    return `<revision><timestamp>${time}</timestamp>${author}<text>${text}</text></revision>`;
  });
  return `<page><title>${title}</title>${revisions.join("")}</page>`;
}

function dump(all: readonly Article[]): string {
  const date = "2022-01-01T12:00:00Z";
  const ending = ({ links, category }: Article) =>
    `\n\n== See also ==\n${links.map((title) => `* [[${title}]]\n`).join("")}[[Category:${category}]]`;
  const pages = [
    ...all.map((one) =>
      pageXml(
        one.title,
        one.date,
        one.versions.map((text) => text + ending(one)),
      ),
    ),
    ...[...new Set(all.map(({ category }) => category))].map((name) =>
      pageXml(`Category:${name}`, date, [`Articles on the subject ${name}.`]),
    ),
  ];
  return `<mediawiki xmlns="http://www.mediawiki.org/xml/export-0.11/" version="0.11">${pages.join("\n")}</mediawiki>`;
}

function listedPages(path: string): string[] {
  using database = new DatabaseSync(path, { readOnly: true });
  return database
    .prepare("SELECT page_namespace AS space, CAST(page_title AS TEXT) AS title FROM page")
    .all()
    .map(({ space, title }) => `/index.php/${space === CATEGORY_NAMESPACE ? "Category:" : ""}${String(title)}`);
}

export const mediaWiki: Application = async (place) => {
  const { folder, origin } = place;
  const file = (name: string) => join(folder, name);
  const installer = await phpAt(place);
  const home = join(installer.root, "usr/share/mediawiki");
  const script = (name: string) => join(home, "maintenance", `${name}.php`);
  await installer.run(
    script("install"),
    ...["--dbtype=sqlite", `--dbpath=${folder}`, "--dbname=wiki", `--confpath=${folder}`, "--skins=Vector"],
    ...[`--server=${origin}`, "--scriptpath=", "--pass=only-for-this-test", "Town wiki", "Admin"],
  );
  await appendFile(file("LocalSettings.php"), settings(folder));
  const php = await phpAt(place, { MW_CONFIG_FILE: file("LocalSettings.php") });
  const all = articles(104);
  await writeFile(file("dump.xml"), dump(all));
  await php.run(script("importDump"), file("dump.xml"));
  await writeFile(file("Main Page.txt"), `Welcome to the wiki of our town. Begin with [[${all[0]?.title}]].`);
  await php.run(script("importTextFiles"), "--overwrite", "--rc", file("Main Page.txt"));
  await php.run(script("runJobs"));
  await php.serve(home);
  return { pages: listedPages(file("wiki.sqlite")), feeds: [FEED] };
};
