<?php
// Exits with 0 if the database has MediaWiki's tables.
$database = pg_connect('host=postgresql user=mediawiki password=' . getenv('POSTGRES_PASSWORD'));
exit(pg_fetch_result(pg_query($database, "SELECT to_regclass('mediawiki.page')"), 0, 0) ? 0 : 1);
