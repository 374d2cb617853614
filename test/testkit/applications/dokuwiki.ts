/** DokuWiki with its default template: a start page, and 60 articles in namespaces with three versions each. */
import { existsSync, globSync } from "node:fs";
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Application } from "./application.ts";
import { type Article, articles } from "./articles.ts";
import { phpAt } from "./php.ts";

/** Debian writes its folders into these files. */
const WITH_FIXED_PATHS = ["vendor/composer/autoload_*.php", "lib/exe/{js,jquery}.php", "inc/parserutils.php"];

const settings = (data: string) => `<?php
$conf['title'] = 'Town wiki';
$conf['savedir'] = '${data}';
$conf['useacl'] = 1;
$conf['updatecheck'] = 0;
$conf['dnslookups'] = 0;
$conf['sitemap'] = 0;
// By default, a page says noindex for its first five days.
$conf['indexdelay'] = 0;
`;

/** A version is named by the second of its change, so earlier ones are dated back. */
const FILL = `<?php
require $argv[1] . '/inc/init.php';
foreach (json_decode(file_get_contents($argv[2])) as $page) {
    foreach ($page->versions as $day => $text) {
        $file = wikiFN($page->id);
        $time = strtotime($page->date) + $day * 86400;
        io_saveFile($file, $text);
        touch($file, $time);
        clearstatcache();
        io_saveFile(wikiFN($page->id, $time), $text);
        addLogEntry($time, $page->id, $day ? DOKU_CHANGE_TYPE_EDIT : DOKU_CHANGE_TYPE_CREATE, "Version $day");
    }
}
search($pages, $conf['datadir'], 'search_allpages', ['skipacl' => true]);
foreach ($pages as $page) {
    idx_addPage($page['id']);
    echo "/doku.php?id={$page['id']}\\n";
}
`;

function wikiPages(all: readonly Article[]) {
  const idOf = ({ category, title }: Article) => `${category}:${title}`.toLowerCase().replaceAll(" ", "_");
  const list = (linked: readonly Article[]) => linked.map((one) => `  * [[${idOf(one)}|${one.title}]]\n`).join("");
  const pages = all.map((one) => {
    const links = list(all.filter(({ title }) => one.links.includes(title)));
    const versions = one.versions.map((text) => `====== ${one.title} ======\n\n${text}\n\n${links}`);
    return { id: idOf(one), date: one.date, versions };
  });
  return [
    { id: "start", date: "2022-01-01", versions: [`Welcome to our town.\n\n${list(all.slice(0, 1))}`] },
    ...pages,
  ];
}

export const dokuWiki: Application = async (place) => {
  const php = await phpAt(place);
  const file = (name: string) => join(place.folder, name);
  const home = file("site");
  const folders = {
    "usr/share/dokuwiki": home,
    "etc/dokuwiki": join(home, "conf"),
    "var/lib/dokuwiki/data": file("data"),
  };
  // Some links lead to files that only the package's own script would create. Debian's preload.php points to /etc.
  // The help pages embed images and feeds of other sites.
  const filter = (path: string) => existsSync(path) && !/\/(?:preload\.php|data\/pages\/\w+)$/.test(path);
  for (const [from, to] of Object.entries(folders))
    await cp(join(php.root, from), to, { recursive: true, dereference: true, filter });
  for (const path of globSync(WITH_FIXED_PATHS.map((pattern) => join(home, pattern))))
    await writeFile(path, (await readFile(path, "utf8")).replaceAll("'/usr/share/", `'${php.root}/usr/share/`));
  await writeFile(join(home, "conf/local.php"), settings(file("data")));
  await writeFile(join(home, "conf/acl.auth.php"), "* @ALL 1\n");
  await writeFile(join(home, "conf/users.auth.php"), "");
  await writeFile(file("pages.json"), JSON.stringify(wikiPages(articles(60))));
  await writeFile(file("fill.php"), FILL);
  const pages = await php.run(file("fill.php"), home, file("pages.json"));
  await php.serve(home);
  return { pages: pages.trim().split("\n"), feeds: ["/feed.php"] };
};
