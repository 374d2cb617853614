<?php
// Installs WordPress, or fills it and prints the paths of its posts, pages, categories and tags. Arguments: FOLDER install|fill [POSTS]
[, $home, $task] = $argv;
$_SERVER['HTTP_HOST'] = '127.0.0.1';
if ($task === 'install') define('WP_INSTALLING', true);
require "$home/wp-load.php";
require ABSPATH . 'wp-admin/includes/upgrade.php';

if ($task === 'install') {
    wp_install('Town blog', 'admin', 'admin@example.org', true, '', 'only-for-this-test');
    update_option('permalink_structure', '/%year%/%monthnum%/%day%/%postname%/');
    exit;
}

foreach (json_decode(file_get_contents($argv[3])) as $article) {
    $post = wp_insert_post([
        'post_title' => $article->title,
        'post_content' => end($article->versions),
        'post_status' => 'publish',
        'post_author' => 1,
        'post_date' => gmdate('Y-m-d H:i:s', strtotime($article->date)),
        'post_category' => [wp_create_category($article->category)],
        'tags_input' => $article->tags,
    ]);
    $previous = 0;
    foreach ($article->comments as $number => $text) {
        $previous = wp_insert_comment([
            'comment_post_ID' => $post,
            'comment_author' => "Reader $number",
            'comment_content' => $text,
            'comment_parent' => $number % 3 ? $previous : 0,
        ]);
    }
}
flush_rewrite_rules(false);

// Without a sitemap, nothing else leads to the sample page.
$menu = wp_create_nav_menu('Main');
wp_update_nav_menu_item($menu, 0, [
    'menu-item-title' => 'About',
    'menu-item-url' => home_url('/sample-page/'),
    'menu-item-status' => 'publish',
]);
set_theme_mod('nav_menu_locations', ['primary' => $menu]);

$posts = get_posts(['post_type' => ['post', 'page'], 'numberposts' => -1]);
$terms = get_terms(['taxonomy' => ['category', 'post_tag']]);
foreach ([...array_map('get_permalink', $posts), ...array_map('get_term_link', $terms)] as $url) {
    echo wp_make_link_relative($url), "\n";
}
