<?php
// A blog with 100 posts in 5 categories, each with comments.
define('WP_INSTALLING', true);
$_SERVER['HTTP_HOST'] = 'blog.example.test';
function wp_new_blog_notification() {} // there is no mail server
require '/usr/share/wordpress/wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
// The installer would call the public address to try permalinks.
add_filter('pre_http_request', fn() => new WP_Error('offline'));
if (!is_blog_installed()) {
    wp_install('Harbour news', 'anna', 'anna@example.test', false, '', wp_generate_password());
}
update_option('siteurl', 'http://blog.example.test');
update_option('home', 'http://blog.example.test');
$wp_rewrite->set_permalink_structure('/%postname%/');
create_initial_taxonomies(); // their rules depend on the permalinks
$text = '<!-- wp:paragraph --><p>' . str_repeat('The crane lifts <em>cargo</em> from the ship. ', 12)
    . '</p><!-- /wp:paragraph -->';
for ($i = 1; $i <= 100; $i++) {
    if (get_page_by_path("news-$i", OBJECT, 'post')) continue;
    $post = wp_insert_post([
        'post_title' => "Crane $i is back at work", 'post_name' => "news-$i", 'post_status' => 'publish',
        'post_author' => 1, 'post_content' => str_repeat($text, 2 + $i % 6),
        'post_category' => [wp_create_category('pier-' . ($i % 5 + 1))],
    ]);
    for ($j = 0; $j <= $i % 4; $j++) {
        wp_insert_comment(['comment_post_ID' => $post, 'comment_author' => "Reader $j", 'comment_content' => 'Good!']);
    }
}
flush_rewrite_rules(false);
