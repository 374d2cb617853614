/** WordPress on MariaDB: 60 posts with threaded comments, categories and tags, under addresses with their dates. */

import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { userInfo } from "node:os";
import { join } from "node:path";
import { untilReady } from "../api-server/server-process.ts";
import type { Application, Contents, Place } from "./application.ts";
import { articles } from "./articles.ts";
import { phpAt, runCommand, withLibraries } from "./php.ts";

const settings = (socket: string, origin: string) => `<?php
define('DB_NAME', 'blog');
define('DB_USER', 'root');
define('DB_PASSWORD', '');
define('DB_HOST', 'localhost:${socket}');
define('WP_HOME', '${origin}');
define('WP_SITEURL', '${origin}');
define('WP_DEFAULT_THEME', 'twentytwentyone');
define('DISABLE_WP_CRON', true);
define('AUTOMATIC_UPDATER_DISABLED', true);
define('WP_HTTP_BLOCK_EXTERNAL', true);
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';
`;

/** Without avatars and emoji images, the pages embed nothing from other hosts. */
const OFFLINE_PLUGIN = `<?php
add_filter('pre_http_request', fn() => new WP_Error('offline', 'This test server makes no requests.'));
add_filter('pre_wp_mail', '__return_false');
add_filter('pre_option_show_avatars', '__return_zero');
add_filter('pre_option_default_pingback_flag', '__return_zero');
remove_action('wp_head', 'print_emoji_detection_script', 7);
`;

/** The setting "Discourage search engines": every page says `noindex, nofollow`, and there is no sitemap. */
const DISCOURAGING = "add_filter('pre_option_blog_public', '__return_zero');";

/** Only the later lists of the start page, with one post each and `noindex`, lead to old posts. */
const ONLY_LISTS = `
add_filter('wp_robots', fn($robots) => is_paged() ? wp_robots_no_robots($robots) : $robots);
add_filter('pre_option_posts_per_page', fn() => 1);
add_filter('pre_option_posts_per_rss', fn() => 1);
add_filter('wp_sitemaps_enabled', '__return_false');
add_filter('previous_post_link', '__return_empty_string');
add_filter('next_post_link', '__return_empty_string');
add_action('pre_get_posts', fn($query) => $query->is_archive() && $query->set('no_found_rows', true));
`;

/** @returns the path of its socket */
async function startDatabase({ folder, serve }: Place, root: string): Promise<string> {
  const [data, socket] = [join(folder, "database"), join(folder, "database.sock")];
  await mkdir(join(data, "blog"), { recursive: true });
  const server = await serve("mariadb", [
    ...withLibraries(root),
    join(root, "usr/sbin/mariadbd"),
    ...["--no-defaults", `--basedir=${root}/usr`, `--datadir=${data}`, `--socket=${socket}`, `--tmpdir=${folder}`],
    ...[`--user=${userInfo().username}`, "--skip-networking", "--skip-grant-tables"],
    ...["--skip-innodb", "--default-storage-engine=MyISAM"],
  ]);
  await untilReady([server], () => Promise.resolve(existsSync(socket)), { deadlineMs: 60_000 });
  return socket;
}

/** @param plugin - PHP code that changes its defaults */
async function startBlog(place: Place, plugin: string): Promise<Contents> {
  const php = await phpAt(place);
  const home = join(place.folder, "site");
  const socket = await startDatabase(place, php.root);
  // WordPress looks for its settings beside its code.
  await runCommand(["cp", "-rL", join(php.root, "usr/share/wordpress"), home]);
  await writeFile(join(home, "wp-config.php"), settings(socket, place.origin));
  await mkdir(join(home, "wp-content/mu-plugins"));
  await writeFile(join(home, "wp-content/mu-plugins/test.php"), OFFLINE_PLUGIN + plugin);
  const posts = join(place.folder, "posts.json");
  await writeFile(posts, JSON.stringify(articles(60)));
  const script = join(import.meta.dirname, "wordpress-content.php");
  await php.run(script, home, "install");
  const pages = await php.run(script, home, "fill", posts);
  await php.serve(home);
  return { pages: pages.trim().split("\n"), feeds: ["/feed/", "/comments/feed/", "/wp-json/"] };
}

export const wordPress: Application = (place) => startBlog(place, "");
export const noindexWordPress: Application = (place) => startBlog(place, DISCOURAGING);
export const listsWordPress: Application = (place) => startBlog(place, ONLY_LISTS);
